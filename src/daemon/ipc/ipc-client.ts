/**
 * The daemon's side of one client connection: reads requests and writes responses and state updates.
 *
 * Invalid input closes the connection with a reason and affects no other client.
 *
 * Back-pressure: frames are handled one at a time, when the server schedules them. The socket is not read while a frame
 * waits, a query is being answered, or the client has not read the previous response.
 */

import type { Duplex } from "node:stream";
import type { StateScope } from "../../core/client/state-scope.js";
import type { ClusterState, Request, Response } from "../../core/protocol/client-api.js";
import { type ClientFrame, checkProtocolVersion, type ServerFrame } from "../../wire/frames.js";
import { FrameReader, FrameTooLarge, frame } from "../../wire/framing.js";
import { clientFrameCodec, serverFrameCodec } from "../../wire/message-codecs.js";
import { checkFileRequest } from "./file-access.js";
import type { Caller } from "./peer-credentials.js";
import { limitsFor } from "./quota.js";

const HELLO_TIMEOUT_MS = 5000;
const MAX_OPEN_REQUESTS = 64;
const MAX_WATCHES = 8;
/** The requests that the replica answers. */
export const QUERY_KINDS: ReadonlySet<Request["kind"]> = new Set(["get-state", "get-history", "get-journal"] as const);
/** Everything that the screens and `crm_resource --wait` ask for, because they run as any user. */
const READ_ONLY_KINDS: ReadonlySet<Request["kind"]> = new Set([...QUERY_KINDS, "get-activity", "get-traffic"] as const);
/** Time for the client to read the goodbye frame before the socket is destroyed. */
const GOODBYE_TIMEOUT_MS = 1000;

export interface ClientEvents {
  readonly authenticate: () => Caller | Promise<Caller>;
  /** Called when a request is denied because the socket is read-only. */
  readonly onRefused: (caller: Caller, request: Request, message: string) => void;
  readonly onRequest: (client: IpcClient, id: number, caller: Caller, request: Request, scope?: StateScope) => void;
  /** Called when the client requests a join token. */
  readonly onInvite: (client: IpcClient, id: number, caller: Caller) => void;
  /** Returns the state to send to a subscriber, or undefined if it may not see any. */
  readonly stateFor: (client: IpcClient) => ClusterState | undefined;
  /** Runs `job` when it is this client's turn. */
  readonly schedule: (job: () => void) => void;
  /** Called when `bufferedBytes` has grown. */
  readonly onBuffered: () => void;
  readonly onClosed: (client: IpcClient) => void;
}

export class IpcClient {
  private readonly reader: FrameReader;
  private readonly openRequests = new Set<number>();
  private readonly watches = new Set<number>();
  private identity: Caller | undefined;
  /** No frame is read while the user's name is being looked up. */
  private identifying = false;
  private closed = false;
  /** Subscriptions that have not been sent the latest state. */
  private readonly staleWatches = new Set<number>();
  private readonly helloTimer: NodeJS.Timeout;
  /** A complete frame that waits for its turn. */
  private nextFrame: Buffer | undefined;
  private scheduled = false;
  private sentStateLast = false;
  private awaitedId: number | undefined;

  constructor(
    private readonly socket: Duplex,
    readonly readOnly: boolean,
    private readonly events: ClientEvents,
  ) {
    this.reader = new FrameReader(limitsFor(readOnly, undefined).frameBytes);
    // A daemon that was paused must first read what has arrived in the meantime.
    const expire = () => setImmediate(() => this.identity ?? this.disconnect(`no hello within ${HELLO_TIMEOUT_MS} ms`));
    this.helloTimer = setTimeout(expire, HELLO_TIMEOUT_MS).unref();
    socket.on("data", (chunk: Buffer) => this.read(chunk));
    // The `close` event that follows handles errors too.
    socket.on("error", () => undefined);
    socket.on("close", () => this.end());
  }

  /** Returns the client's user, who is anonymous until the client has sent its hello. */
  get caller(): Caller {
    return this.identity ?? { name: "", isUnnamed: true };
  }

  get bufferedBytes(): number {
    return this.socket.writableLength + this.reader.bufferedBytes + (this.nextFrame?.length ?? 0);
  }

  pauseUntilAnswered(id: number): void {
    this.awaitedId = id;
  }

  answer(id: number, response: Response): void {
    this.answerEncoded(id, serverFrameCodec.encode({ kind: "response", id, response }));
  }

  /** Answers a request. `payload` is an encoded ServerFrame. */
  answerEncoded(id: number, payload: Uint8Array): void {
    this.openRequests.delete(id);
    if (this.awaitedId === id) this.awaitedId = undefined;
    this.send(payload);
  }

  /**
   * Schedules an update for each of the client's subscriptions. A subscriber that reads slowly skips states and gets
   * the latest one when it is ready.
   */
  stateChanged(): void {
    for (const id of this.watches) this.staleWatches.add(id);
    this.advance();
  }

  evict(reason: string): void {
    this.disconnect(reason);
    this.socket.destroy();
  }

  disconnect(reason: string): void {
    if (this.closed) return;
    this.socket.end(frame(serverFrameCodec.encode({ kind: "goodbye", reason })));
    const timer = setTimeout(() => this.socket.destroy(), GOODBYE_TIMEOUT_MS).unref();
    this.socket.once("close", () => clearTimeout(timer)).resume();
    this.end();
  }

  private end(): void {
    if (this.closed) return;
    this.closed = true;
    clearTimeout(this.helloTimer);
    this.events.onClosed(this);
  }

  private read(chunk: Buffer): void {
    if (this.closed) return;
    this.reader.push(chunk);
    this.events.onBuffered();
    this.advance();
  }

  /** Applies back-pressure and schedules the next piece of work, if there is any. */
  private advance(): void {
    if (this.identifying) return;
    this.nextFrame ??= this.takeFrame();
    if (this.closed) return;
    if (this.nextFrame) this.socket.pause();
    else this.socket.resume();
    if (this.scheduled || this.awaitedId !== undefined || this.socket.writableLength > 0) return;
    if (!this.nextFrame && this.staleWatches.size === 0) return;
    this.scheduled = true;
    // Handle the hello at once: the user, and so the queue to wait in, is not known before it.
    if (this.identity) this.events.schedule(() => this.processNext());
    else this.processNext();
  }

  private takeFrame(): Buffer | undefined {
    try {
      return this.reader.next();
    } catch (error) {
      if (!(error instanceof FrameTooLarge)) throw error;
      this.disconnect(error.message);
      return undefined;
    }
  }

  /** Alternates between requests and subscriptions, so that neither starves the other. */
  private processNext(): void {
    if (this.closed) return;
    const [watch] = this.staleWatches;
    const bytes = this.nextFrame;
    if (bytes && (watch === undefined || this.sentStateLast)) {
      this.nextFrame = undefined;
      this.sentStateLast = false;
      this.receive(bytes);
    } else if (watch !== undefined) {
      this.staleWatches.delete(watch);
      this.sentStateLast = true;
      const state = this.events.stateFor(this);
      if (state) this.write({ kind: "state", id: watch, state });
    }
    this.scheduled = false;
    this.advance();
  }

  private receive(bytes: Buffer): void {
    const decoded = clientFrameCodec.decode(bytes);
    if (!decoded.ok) this.disconnect(`invalid frame: ${decoded.reason}`);
    else if (decoded.value.kind === "hello") this.handleHello(decoded.value);
    else if (this.identity === undefined) this.disconnect("expected a hello as the first frame");
    else if (decoded.value.kind === "watch") this.watch(decoded.value.id);
    else if (decoded.value.kind === "generate-token") this.invite(decoded.value.id, this.identity);
    else this.handleRequest(this.identity, decoded.value);
  }

  private handleHello(hello: Extract<ClientFrame, { kind: "hello" }>): void {
    const rejection = this.identity ? "duplicate hello" : checkProtocolVersion(hello);
    if (rejection) {
      this.disconnect(rejection);
      return;
    }
    clearTimeout(this.helloTimer);
    const caller = this.events.authenticate();
    if (!(caller instanceof Promise)) {
      this.identify(caller);
      return;
    }
    this.identifying = true;
    this.socket.pause();
    void caller.then((authenticated) => {
      this.identifying = false;
      this.identify(authenticated);
      this.advance();
    });
  }

  private identify(caller: Caller): void {
    this.identity = caller;
    this.reader.setLimit(limitsFor(this.readOnly, this.identity).frameBytes);
  }

  private handleRequest(caller: Caller, { id, request, scope }: Extract<ClientFrame, { kind: "request" }>): void {
    const rejection = this.checkRequest(id, caller, request);
    if (rejection) {
      this.write({ kind: "response", id, response: rejection });
      return;
    }
    this.openRequests.add(id);
    this.events.onRequest(this, id, caller, request, scope);
  }

  private checkRequest(id: number, caller: Caller, request: Request): Response | undefined {
    if (this.openRequests.has(id))
      return { kind: "refused", code: "invalid", message: `request ${id} is already in progress` };
    if (this.openRequests.size >= MAX_OPEN_REQUESTS) {
      return {
        kind: "refused",
        code: "try-again",
        message: `too many pending requests on this connection (limit ${MAX_OPEN_REQUESTS})`,
      };
    }
    if (!this.readOnly || READ_ONLY_KINDS.has(request.kind)) return undefined;
    const rejection = checkFileRequest(caller, request) ?? readOnlyError(`make this request (${request.kind})`);
    this.events.onRefused(caller, request, rejection.message);
    return rejection;
  }

  private invite(id: number, caller: Caller): void {
    if (this.readOnly) this.write({ kind: "response", id, response: readOnlyError("invite a node") });
    else this.events.onInvite(this, id, caller);
  }

  private watch(id: number): void {
    if (this.watches.size >= MAX_WATCHES) {
      this.disconnect(`more than ${MAX_WATCHES} watches on one connection`);
      return;
    }
    this.watches.add(id);
    this.staleWatches.add(id);
  }

  private write(message: ServerFrame): void {
    this.send(serverFrameCodec.encode(message));
  }

  private send(payload: Uint8Array): void {
    if (this.closed) return;
    this.socket.write(frame(payload), () => this.advance());
    this.events.onBuffered();
  }
}

function readOnlyError(action: string): Extract<Response, { kind: "refused" }> {
  const message = `read-only access: only root and members of the group haclient may ${action}`;
  return { kind: "refused", code: "not-permitted", message };
}
