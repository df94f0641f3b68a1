/**
 * The message streams between this daemon and one peer, across reconnects.
 *
 * A session belongs to one incarnation of the peer. When a newer one appears, pending messages are dropped, because a
 * message must never reach a daemon that it was not meant for. Messages queued before any incarnation was known go to
 * the first one. Within a session, messages arrive in order and at most once; exactly once unless the buffer overflows.
 */
import { OutgoingStream } from "./outgoing-stream.js";

/** Why a session cannot be resumed. `stream-restarted` is routine when a hello is the first news of a peer's restart. */
export const RESUME_ERRORS = {
  "old-incarnation": "outdated incarnation: a newer one is known for this node",
  "old-stream": "outdated message stream: a newer one is known for this daemon",
  "stream-restarted": "the message stream was restarted during the handshake",
} as const;

export type ResumeError = keyof typeof RESUME_ERRORS;

/** One side's position in the session, as sent in its hello. */
export interface SessionPosition {
  readonly incarnation: number;
  readonly stream: number;
  readonly peerIncarnation: number;
  readonly peerStream: number;
  readonly received: number;
}

export class PeerSession {
  readonly outgoing: OutgoingStream;
  /** 0 until the first incarnation is known. */
  peerIncarnation = 0;
  /** Bytes of the new messages and the keepalives of that incarnation. */
  receivedBytes = 0;
  /** The most bytes that have arrived of the next of these. A new connection that gets no further is no progress. */
  partialBytes = 0;
  private peerStream = 0;
  private received = 0;

  constructor(
    private readonly ownIncarnation: number,
    limitBytes?: number,
  ) {
    this.outgoing = new OutgoingStream(limitBytes);
  }

  position(): SessionPosition {
    return {
      incarnation: this.ownIncarnation,
      stream: this.outgoing.stream,
      peerIncarnation: this.peerIncarnation,
      peerStream: this.peerStream,
      received: this.received,
    };
  }

  /** Identifies the peer's incarnation and both streams. Changes when any of them restarts. */
  get streamKey(): string {
    return `${this.peerIncarnation} ${this.peerStream} ${this.outgoing.stream}`;
  }

  get receivedUpTo(): number {
    return this.received;
  }

  /** Records the peer's incarnation. Returns true if it is new, in which case the session starts over. */
  observeIncarnation(incarnation: number): boolean {
    if (incarnation <= this.peerIncarnation) return false;
    if (this.peerIncarnation !== 0) this.outgoing.restart();
    this.peerIncarnation = incarnation;
    this.receivedBytes = 0;
    this.partialBytes = 0;
    this.peerStream = 0;
    this.received = 0;
    return true;
  }

  /**
   * Resumes from the peer's position, or returns the reason why that is impossible. `announcedStream` is the stream
   * number that we sent on this connection, if any yet; no other stream may use the connection.
   */
  resume(peerPosition: SessionPosition, announcedStream: number | undefined): ResumeError | undefined {
    if (peerPosition.incarnation < this.peerIncarnation) return "old-incarnation";
    this.observeIncarnation(peerPosition.incarnation);
    if (peerPosition.stream < this.peerStream) return "old-stream";
    if (announcedStream !== undefined && announcedStream !== this.outgoing.stream) return "stream-restarted";
    if (peerPosition.stream !== this.peerStream) {
      this.peerStream = peerPosition.stream;
      this.received = 0;
    }
    const isSameStream =
      peerPosition.peerIncarnation === this.ownIncarnation && peerPosition.peerStream === this.outgoing.stream;
    if (isSameStream) this.outgoing.acknowledge(peerPosition.received);
    return undefined;
  }

  /** Records an incoming message number. `repeated` is a duplicate; `gap` means that an earlier one is missing. */
  recordArrival(number: number): "new" | "repeated" | "gap" {
    if (number <= this.received) return "repeated";
    if (number > this.received + 1) return "gap";
    this.received = number;
    return "new";
  }
}
