/**
 * One TLS connection between two daemons: a hello in each direction, then numbered messages, acknowledgements and
 * keepalives.
 *
 * State that must survive a reconnect is in the session, which is attached after the hello. Messages leave the
 * session's buffer only as fast as the socket accepts them, so a slow peer uses bounded memory.
 *
 * Both sides send a keepalive on every tick (one token timeout), and the connection closes after three silent ticks.
 * Ticks do not accumulate while this process is paused.
 */
import type { Duplex } from "node:stream";
import type { PeerFrame, PeerHello } from "../../wire/frames.js";
import { FrameReader, FrameTooLarge, frame, MAX_FRAME_BYTES } from "../../wire/framing.js";
import { type Decoded, peerFrameCodec } from "../../wire/message-codecs.js";
import { isSliceUsedUp, startSlice } from "../time-slice.js";
import type { PeerSession } from "./peer-session.js";

const MAX_HELLO_FRAME_BYTES = 16 * 1024;
const MAX_UNSENT_BYTES = 1024 * 1024;
const SILENT_TICKS = 3;
/**
 * Padding exposes a path that drops large packets before a message depends on it. The hello fills a jumbo frame, so no
 * connection is established over such a path. Keepalives fill a standard frame, for a path that breaks later.
 */
const HELLO_PADDING = new Uint8Array(9000);
const KEEPALIVE_PADDING = new Uint8Array(1500);
/** Time for the goodbye frame to be sent before the socket is destroyed. */
const GOODBYE_TIMEOUT_MS = 200;
/** Errors that follow a TCP reset from the peer. */
const RESET_ERRORS: readonly string[] = ["ECONNRESET", "EPIPE"];

export interface ConnectionEvents {
  /** Identifies the peer. Returns the session to resume, or the reason for refusing the connection. */
  readonly onHello: (connection: PeerConnection, hello: PeerHello) => PeerSession | { readonly refused: string };
  readonly onMessage: (connection: PeerConnection, message: Uint8Array) => void;
  /** Called once. `reason` is for the log. */
  readonly onClosed: (connection: PeerConnection, reason: string) => void;
}

export class PeerConnection {
  private readonly reader = new FrameReader(MAX_HELLO_FRAME_BYTES);
  private session: PeerSession | undefined;
  private sentUpTo = 0;
  private acknowledgedUpTo = 0;
  private silentTicks = 0;
  private closed = false;
  private peerClosed = false;
  private confirmed = false;

  constructor(
    private readonly socket: Duplex & { readonly remoteAddress?: string | undefined },
    private readonly events: ConnectionEvents,
  ) {
    socket.on("data", (chunk: Buffer) => this.read(chunk));
    socket.on("drain", () => this.sendPending());
    socket.on("end", () => this.closeAfterPeer("closed by the peer"));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (RESET_ERRORS.includes(error.code ?? "")) this.closeAfterPeer(error.message);
      else this.close(error.message);
    });
    socket.on("close", () => this.close("socket closed"));
  }

  /**
   * Returns whether the peer closed the connection without a goodbye, which indicates a crashed daemon on a live
   * machine.
   */
  get closedByPeer(): boolean {
    return this.peerClosed;
  }

  /** Returns whether the peer has accepted our hello, so that the connection works in both directions. */
  get isConfirmed(): boolean {
    return this.confirmed;
  }

  get remoteAddress(): string {
    return this.socket.remoteAddress ?? "an unknown address";
  }

  sendHello(hello: PeerHello): void {
    this.write({ kind: "hello", ...hello, padding: HELLO_PADDING });
  }

  /** Writes pending messages of the session until the socket's buffer is full. */
  sendPending(): void {
    if (!this.session) return;
    while (!this.closed && this.socket.writableLength < MAX_UNSENT_BYTES) {
      const next = this.session.outgoing.after(this.sentUpTo);
      if (!next) return;
      this.sentUpTo = next.number;
      this.write({ kind: "data", ...next });
    }
  }

  /** Sends a keepalive, or closes a connection that has been silent for too long. Call it once per token timeout. */
  tick(): void {
    this.silentTicks += 1;
    if (this.silentTicks > SILENT_TICKS) this.close("keepalive timeout");
    else if (this.session) this.acknowledge(KEEPALIVE_PADDING);
  }

  /** Sends a goodbye with the reason, then closes the connection. */
  refuse(reason: string): void {
    this.write({ kind: "goodbye", reason });
    this.end(reason, () => this.socket.end());
    setTimeout(() => this.socket.destroy(), GOODBYE_TIMEOUT_MS).unref();
  }

  close(reason: string): void {
    this.end(reason, () => this.socket.destroy());
  }

  /** Says goodbye. Resolves when the socket has closed, after the remaining data was sent or a short timeout. */
  finish(): Promise<void> {
    return new Promise((resolve) => {
      this.socket.once("close", () => resolve());
      this.refuse("the daemon is shutting down");
    });
  }

  private closeAfterPeer(reason: string): void {
    if (!this.closed) this.peerClosed = true;
    this.close(reason);
  }

  private end(reason: string, closeSocket: () => void): void {
    if (this.closed) return;
    this.closed = true;
    closeSocket();
    this.events.onClosed(this, reason);
  }

  private read(chunk: Buffer): void {
    this.silentTicks = 0;
    startSlice();
    this.reader.push(chunk);
    try {
      for (let bytes = this.reader.next(); bytes && !this.closed; bytes = this.reader.next())
        this.receive(peerFrameCodec.decode(bytes), bytes.length);
    } catch (error) {
      if (!(error instanceof FrameTooLarge)) throw error;
      this.close(error.message);
    }
    if (this.session && this.confirmed && !this.closed)
      this.session.partialBytes = Math.max(this.session.partialBytes, this.reader.bufferedBytes);
    if (this.session && this.session.receivedUpTo > this.acknowledgedUpTo) this.acknowledge();
    // Node.js would read megabytes from one socket in a single turn.
    if (isSliceUsedUp() && !this.socket.isPaused()) {
      this.socket.pause();
      setImmediate(() => this.socket.resume());
    }
  }

  private receive(decoded: Decoded<PeerFrame>, bytes: number): void {
    if (!decoded.ok) this.close(`invalid frame: ${decoded.reason}`);
    else if (decoded.value.kind === "hello") this.handleHello(decoded.value);
    else if (decoded.value.kind === "goodbye") this.close(`closed by the peer: ${decoded.value.reason}`);
    else if (!this.session) this.close("expected a hello as the first frame");
    else {
      this.confirm();
      if (
        decoded.value.kind === "data" ? decoded.value.number > this.session.receivedUpTo : decoded.value.padding?.length
      ) {
        this.session.receivedBytes += Math.max(bytes, this.session.partialBytes);
        this.session.partialBytes = 0;
      }
      if (decoded.value.kind === "data") this.handleData(this.session, decoded.value.number, decoded.value.message);
      else this.session.outgoing.acknowledge(decoded.value.number);
    }
  }

  private confirm(): void {
    if (this.confirmed) return;
    this.confirmed = true;
    this.sendPending();
  }

  private handleHello(hello: PeerHello): void {
    const sessionOrRejection = this.session ? { refused: "duplicate hello" } : this.events.onHello(this, hello);
    if ("refused" in sessionOrRejection) {
      this.refuse(sessionOrRejection.refused);
      return;
    }
    this.session = sessionOrRejection;
    this.reader.setLimit(MAX_FRAME_BYTES);
    this.acknowledge();
    this.sendPending();
    // Only a keepalive behind the pending messages shows that the new connection works.
    this.acknowledge(KEEPALIVE_PADDING);
  }

  private handleData(session: PeerSession, number: number, message: Uint8Array): void {
    const arrival = session.recordArrival(number);
    if (arrival === "gap") this.close(`expected message ${session.receivedUpTo + 1}, received ${number}`);
    else if (arrival === "new") this.events.onMessage(this, message);
  }

  private acknowledge(padding?: Uint8Array): void {
    this.acknowledgedUpTo = this.session?.receivedUpTo ?? 0;
    this.write({ kind: "received", number: this.acknowledgedUpTo, ...(padding ? { padding } : {}) });
  }

  private write(message: PeerFrame): void {
    if (this.closed) return;
    // The messages of one step share a TLS record, so the peer reads them together and can handle them in one step.
    if (this.socket.writableCorked === 0) {
      this.socket.cork();
      process.nextTick(() => this.socket.uncork());
    }
    this.socket.write(frame(peerFrameCodec.encode(message)));
  }
}
