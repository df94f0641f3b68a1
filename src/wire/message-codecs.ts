/**
 * Converts each top-level message to bytes and back. Decoding an encoded value gives an equal value. Invalid input
 * never throws: `decode` returns the reason, and the caller reports it together with the sender.
 */
import protobuf from "protobufjs/minimal.js";
import { type GeneratedMessage, quorate } from "#messages";
import { errorMessage } from "../core/model/invariant.js";
import { type Codec, DecodeError } from "./codec.js";
import { announcement } from "./codecs/announcement.js";
import { heartbeat } from "./codecs/heartbeat.js";
import { joinFrame, joinToken } from "./codecs/join.js";
import { peerMessage } from "./codecs/peer.js";
import { witnessFrame } from "./codecs/witness.js";
import { clientFrame, peerFrame, serverFrame } from "./frames.js";
import { shareMessages } from "./shared-messages.js";

// Strict codecs need to see unknown fields in order to refuse them.
protobuf.Reader.discardUnknown = false;
for (const type of [quorate.OperationRecord, quorate.CheckResult, quorate.ProbeResult]) shareMessages(type);

/** Two bytes can encode a message that takes hundreds in memory, so the size of a frame is no sufficient limit. */
const MAX_CLIENT_FIELDS = 1_000_000;
/** Enough for 32 nodes with eight links each. */
const MAX_RETIRED_ANNOUNCEMENT_FIELDS = 512;

export type Decoded<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly code: "not-protobuf" | "invalid"; readonly reason: string };

export interface MessageCodec<T> {
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Decoded<T>;
}

export const heartbeatCodec = messageCodec("Heartbeat", () => heartbeat);
export const announcementCodec = messageCodec("Announcement", () => announcement);
/** For announcements under a retired key, whose senders are not trusted. */
export const retiredAnnouncementCodec = messageCodec(
  "Announcement",
  () => announcement,
  MAX_RETIRED_ANNOUNCEMENT_FIELDS,
);
export const peerMessageCodec = messageCodec("PeerMessage", () => peerMessage);
export const peerFrameCodec = messageCodec("PeerFrame", () => peerFrame);
export const clientFrameCodec = messageCodec("ClientFrame", () => clientFrame, MAX_CLIENT_FIELDS);
export const serverFrameCodec = messageCodec("ServerFrame", () => serverFrame);
export const witnessFrameCodec = messageCodec("WitnessFrame", () => witnessFrame);
export const joinFrameCodec = messageCodec("JoinFrame", () => joinFrame);
export const joinTokenCodec = messageCodec("JoinToken", () => joinToken);

/** The type and the codec are looked up at their first use, so that a command does not load those of the peers. */
function messageCodec<T>(type: keyof typeof quorate, codec: () => Codec<T>, maxFields?: number): MessageCodec<T> {
  return {
    encode: (value) => quorate[type].encode(codec().toWire(value) as object).finish(),
    decode: (bytes) => {
      const message = parse(quorate[type], bytes, maxFields);
      return message.ok ? validate(codec(), message.value) : message;
    },
  };
}

/**
 * Returns the decoded protobuf message, or a `not-protobuf` error. Any exception of the generated decoder, such as for
 * truncated input or invalid UTF-8, means malformed input.
 */
function parse(generated: GeneratedMessage, bytes: Uint8Array, maxFields: number | undefined): Decoded<object> {
  try {
    const reader = protobuf.Reader.create(bytes);
    if (maxFields !== undefined) limitFields(reader, maxFields);
    return { ok: true, value: generated.decode(reader) };
  } catch (error) {
    return { ok: false, code: "not-protobuf", reason: errorMessage(error) };
  }
}

function limitFields(reader: protobuf.Reader, limit: number): void {
  const readTag = reader.tag.bind(reader);
  let count = 0;
  reader.tag = () => {
    if (++count > limit) throw new Error(`the message has more than ${limit} fields`);
    return readTag();
  };
}

function validate<T>(codec: Codec<T>, message: object): Decoded<T> {
  try {
    return { ok: true, value: codec.fromWire(message) };
  } catch (error) {
    if (error instanceof DecodeError) return { ok: false, code: "invalid", reason: error.message };
    throw error;
  }
}
