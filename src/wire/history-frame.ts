/** Encodes a history response one revision at a time. A full history can take seconds to encode. */
import protobuf from "protobufjs/minimal.js";
import { quorate } from "#messages";
import type { Revision } from "../core/cib/revisions/revision.js";
import { revision } from "./codecs/revision.js";
import { MAX_FRAME_BYTES } from "./framing.js";

/** Tags of length-delimited fields in proto/: ServerFrame.response, ServerResponse.response and Response.history. */
const FRAME_RESPONSE_TAG = (1 << 3) | 2;
const RESPONSE_BODY_TAG = (2 << 3) | 2;
const HISTORY_TAG = (3 << 3) | 2;
const ENVELOPE_BYTES = 64;

export class HistoryFrameEncoder {
  private readonly parts: Uint8Array[] = [];
  private freeBytes = MAX_FRAME_BYTES - ENVELOPE_BYTES;

  /** Returns false, and adds nothing, if the frame would become too large. */
  prepend(revisions: readonly Revision[]): boolean {
    const part = quorate.HistoryResponse.encode({ revisions: revisions.map(revision.toWire) }).finish();
    if (part.length > this.freeBytes) return false;
    this.freeBytes -= part.length;
    this.parts.unshift(part);
    return true;
  }

  /**
   * Returns the ServerFrame that answers request `id`. Concatenating protobuf messages concatenates their repeated
   * fields.
   */
  finish(id: number): Uint8Array {
    const writer = protobuf.Writer.create().uint32(FRAME_RESPONSE_TAG).fork();
    quorate.ServerResponse.encode({ id }, writer);
    writer.uint32(RESPONSE_BODY_TAG).fork().uint32(HISTORY_TAG).bytes(Buffer.concat(this.parts));
    return writer.ldelim().ldelim().finish();
  }
}
