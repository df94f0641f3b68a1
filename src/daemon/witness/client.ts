/**
 * A node's connection to its witness, opened on demand.
 *
 * Every request resolves exactly once, with the response or an error, within a third of the lease that it asks for.
 * After a timeout the connection is dropped. The next request reconnects, with an exponential backoff of up to one
 * second.
 */
import { connect } from "node:tls";
import type { WitnessOptions } from "../../core/cib/membership/membership-config.js";
import type { WitnessRequest } from "../../core/cluster/witness/messages.js";
import type { WitnessKeyUpdate, WitnessQueryOutcome } from "../../core/protocol/host-io.js";
import type { WitnessFrame } from "../../wire/codecs/witness.js";
import { checkProtocolVersion, PROTOCOL } from "../../wire/frames.js";
import type { Logger } from "../log.js";
import { type ClientIdentity, clientOptions, witnessKey } from "./tls.js";
import { WitnessStream } from "./witness-stream.js";

const MIN_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 1000;
const KEY_UPDATE_TIMEOUT_MS = 10_000;

interface PendingRequest {
  readonly resolve: (outcome: WitnessQueryOutcome) => void;
  readonly timeout: NodeJS.Timeout;
}

interface Connection {
  readonly address: string;
  readonly port: number;
  readonly stream: WitnessStream;
}

export class WitnessClient {
  private connection: Connection | undefined;
  private readonly pendingRequests = new Map<number, PendingRequest>();
  /** Unanswered key updates, by number. */
  private readonly keyUpdates = new Map<number, (stored: boolean) => void>();
  private lastKeyUpdate = 0;
  private backoffMs = 0;
  private retryAt = 0;
  private lastError = "";

  constructor(
    private readonly identity: ClientIdentity,
    private key: Buffer,
    private readonly logger: Logger,
  ) {}

  /** Sends the query and resolves with the response or the reason for the failure. Never rejects. */
  query(witness: WitnessOptions, query: WitnessRequest): Promise<WitnessQueryOutcome> {
    return new Promise((resolve) => {
      const stream = this.streamTo(witness);
      if (!stream) {
        resolve({ kind: "failed", reason: this.lastError });
        return;
      }
      const timeoutMs = query.leaseMs / 3;
      const timeout = setTimeout(() => stream.end(`no answer within ${Math.round(timeoutMs)} ms`), timeoutMs);
      this.pendingRequests.set(query.number, { resolve, timeout });
      stream.send({ kind: "request", ...query });
    });
  }

  /** Uses this witness key from the next request on. Closes the connection if the key has changed. */
  setKey(key: Buffer): void {
    if (key.equals(this.key)) return;
    this.key = key;
    this.connection?.stream.end("the key was rotated");
    this.retryAt = 0;
  }

  /** Resolves with whether the witness has stored the update. Never rejects. */
  async updateKey({ witness, action, key }: WitnessKeyUpdate): Promise<boolean> {
    const stream = this.streamTo(witness);
    if (!stream) return false;
    const number = ++this.lastKeyUpdate;
    const timeout = setTimeout(() => stream.end("the key update timed out"), KEY_UPDATE_TIMEOUT_MS);
    const stored = await new Promise<boolean>((resolve) => {
      this.keyUpdates.set(number, resolve);
      stream.send({ kind: `${action}-key`, number, key: witnessKey(this.identity.cluster, Buffer.from(key, "hex")) });
    });
    clearTimeout(timeout);
    this.keyUpdates.delete(number);
    return stored;
  }

  close(): void {
    this.connection?.stream.end("the daemon is shutting down");
  }

  /** Returns the connection, opening it if necessary. Undefined during the backoff. */
  private streamTo({ address, port }: WitnessOptions): WitnessStream | undefined {
    const current = this.connection;
    if (current?.address === address && current.port === port) return current.stream;
    if (current) {
      current.stream.end("the witness address has changed");
      this.retryAt = 0;
    }
    if (performance.now() < this.retryAt) return undefined;
    const socket = connect({ ...clientOptions(this.identity, this.key), host: address, port });
    socket.setNoDelay(true);
    // Nothing may be sent before the server has proved the key.
    socket.cork();
    socket.once("secureConnect", () => socket.uncork());
    const stream: WitnessStream = new WitnessStream(socket, {
      onFrame: (frame) => this.handleFrame(stream, frame),
      onEnd: (reason) => this.handleClosed(stream, reason),
    });
    this.connection = { address, port, stream };
    stream.send({ kind: "hello", ...PROTOCOL });
    return stream;
  }

  private handleFrame(stream: WitnessStream, frame: WitnessFrame): void {
    if (frame.kind === "key-stored") {
      this.keyUpdates.get(frame.number)?.(true);
      return;
    }
    if (frame.kind === "response") {
      const pending = this.pendingRequests.get(frame.number);
      if (!pending) return;
      clearTimeout(pending.timeout);
      this.pendingRequests.delete(frame.number);
      this.backoffMs = 0;
      pending.resolve({ kind: "answered", response: frame });
      return;
    }
    const error =
      frame.kind === "hello" ? checkProtocolVersion(frame) : `unexpected ${frame.kind} frame from the witness`;
    if (error) stream.end(error);
    else this.logger.info({ address: this.connection?.address }, "connected to the witness");
  }

  private handleClosed(stream: WitnessStream, reason: string): void {
    if (this.connection?.stream !== stream) return;
    const { address } = this.connection;
    this.connection = undefined;
    this.retryAt = performance.now() + this.backoffMs;
    this.backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(MIN_BACKOFF_MS, 2 * this.backoffMs));
    if (reason !== this.lastError) this.logger.info({ address, reason }, `connection to the witness lost: ${reason}`);
    this.lastError = reason;
    for (const { resolve, timeout } of this.pendingRequests.values()) {
      clearTimeout(timeout);
      resolve({ kind: "failed", reason });
    }
    this.pendingRequests.clear();
    for (const resolve of this.keyUpdates.values()) resolve(false);
  }
}
