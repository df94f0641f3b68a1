/**
 * Frames on one connection between a node and its witness. Used by both sides.
 *
 * An invalid frame closes the connection. So does a peer that stops reading, which would otherwise consume memory.
 */
import type { TLSSocket } from "node:tls";
import type { WitnessFrame } from "../../wire/codecs/witness.js";
import { FrameReader, FrameTooLarge, frame } from "../../wire/framing.js";
import { witnessFrameCodec } from "../../wire/message-codecs.js";

/** Enough for a request from a cluster of several hundred nodes. */
const MAX_FRAME_BYTES = 64 * 1024;
const MAX_UNSENT_BYTES = 256 * 1024;

export interface StreamEvents {
  readonly onFrame: (frame: WitnessFrame) => void;
  /** Called once, as the last event. */
  readonly onEnd: (reason: string) => void;
}

export class WitnessStream {
  private readonly reader = new FrameReader(MAX_FRAME_BYTES);
  private ended = false;

  constructor(
    private readonly socket: TLSSocket,
    private readonly events: StreamEvents,
  ) {
    socket.on("data", (chunk: Buffer) => this.read(chunk));
    socket.on("error", (error) => this.end(error.message));
    socket.on("close", () => this.end("closed by the peer"));
  }

  send(message: WitnessFrame): void {
    if (this.ended) return;
    this.socket.write(frame(witnessFrameCodec.encode(message)));
    if (this.socket.writableLength > MAX_UNSENT_BYTES) this.end("send buffer full");
  }

  /** Sends a goodbye with the reason, then closes the connection. */
  refuse(reason: string): void {
    this.send({ kind: "goodbye", reason });
    if (this.ended) return;
    this.ended = true;
    this.socket.destroySoon();
    this.events.onEnd(reason);
  }

  end(reason: string): void {
    if (this.ended) return;
    this.ended = true;
    this.socket.destroy();
    this.events.onEnd(reason);
  }

  private read(chunk: Buffer): void {
    if (this.ended) return;
    this.reader.push(chunk);
    try {
      for (let bytes = this.reader.next(); bytes && !this.ended; bytes = this.reader.next()) this.handleFrame(bytes);
    } catch (error) {
      if (!(error instanceof FrameTooLarge)) throw error;
      this.end(error.message);
    }
  }

  private handleFrame(bytes: Buffer): void {
    const decoded = witnessFrameCodec.decode(bytes);
    if (!decoded.ok) this.end(`invalid frame: ${decoded.reason}`);
    else if (decoded.value.kind === "goodbye") this.end(`closed by the peer: ${decoded.value.reason}`);
    else this.events.onFrame(decoded.value);
  }
}
