/**
 * The connection from a command to its local daemon. It carries concurrent requests and state subscriptions.
 *
 * Every connection failure is reported as `NotConnected`. A user who may not open the main socket (mode 0660, group
 * haclient) falls back to the read-only socket, on which the daemon refuses changes.
 */

import { once } from "node:events";
import { statSync } from "node:fs";
import { createConnection, type Socket } from "node:net";
import { dirname, join } from "node:path";
import type { StateScope } from "../core/client/state-scope.js";
import { errorMessage, unlessThrown } from "../core/model/invariant.js";
import { timerDelay } from "../core/model/timer-delay.js";
import type { ClusterState, Request, Response } from "../core/protocol/client-api.js";
import { DEFAULT_PATHS } from "../formats/node-config/quorate-config.js";
import { type ClientFrame, PROTOCOL, type ServerFrame, STARTUP_SOCKET_NAME } from "../wire/frames.js";
import { FrameReader, frame } from "../wire/framing.js";
import { clientFrameCodec, serverFrameCodec } from "../wire/message-codecs.js";

const DEFAULT_SOCKET = "/run/quorate/quorated.sock";
const READ_ONLY_SOCKET_NAME = "quorated.ro.sock";
const STARTUP_REPLY_TIMEOUT_MS = 2000;
const MAX_STARTUP_REPLY_LENGTH = 4096;

/** Returns the path of the daemon's socket: $QUORATE_SOCKET, or the default. */
export function socketPath(): string {
  return process.env.QUORATE_SOCKET || DEFAULT_SOCKET;
}

/** The daemon is unreachable or the connection was lost. The tools exit with code 102. */
export class NotConnected extends Error {
  readonly code = "not-connected";

  constructor(
    readonly socket: string,
    message: string,
  ) {
    super(message);
    this.name = "NotConnected";
  }
}

interface PendingRequest {
  readonly resolve: (response: Response) => void;
  readonly reject: (error: NotConnected) => void;
}

export class ClusterClient {
  private readonly reader = new FrameReader();
  private readonly pending = new Map<number, PendingRequest>();
  private readonly watches = new Map<number, Subscription>();
  private lastId = 0;
  private closeError: NotConnected | undefined;

  private constructor(
    private readonly path: string,
    private readonly socket: Socket,
  ) {
    socket.on("data", (chunk: Buffer) => this.read(chunk));
    socket.on("error", (error) => this.disconnect(`lost the connection to the daemon at ${path}: ${error.message}`));
    socket.on("close", () => this.disconnect(`the daemon at ${path} closed the connection; it may be shutting down`));
    this.send({ kind: "hello", ...PROTOCOL });
  }

  /** Throws NotConnected. */
  static async open(options: { readonly socket?: string } = {}): Promise<ClusterClient> {
    const path = options.socket ?? socketPath();
    try {
      return new ClusterClient(path, await connect(path));
    } catch (error) {
      const readOnly = join(dirname(path), READ_ONLY_SOCKET_NAME);
      if (errorCode(error) !== "EACCES" || readOnly === path) throw await connectionError(path, error);
      const socket = await connect(readOnly).catch(async () => Promise.reject(await connectionError(path, error)));
      return new ClusterClient(readOnly, socket);
    }
  }

  /** Returns true once either side has closed the connection. */
  get isClosed(): boolean {
    return this.closeError !== undefined;
  }

  /**
   * Makes one attempt (submit.ts adds retries) and resolves with the response, which may be a refusal. Rejects only
   * with NotConnected. Closes the connection if no response arrives within `timeoutMs`.
   */
  request(request: Request, timeoutMs?: number, scope?: StateScope): Promise<Response> {
    const response = this.sendAndWait((id) => ({ kind: "request", id, request, ...(scope && { scope }) }));
    if (timeoutMs === undefined) return response;
    const timer = setTimeout(
      () => this.disconnect(`the daemon at ${this.path} did not respond within ${timeoutMs} ms`),
      timerDelay(timeoutMs),
    );
    return response.finally(() => clearTimeout(timer));
  }

  /** Requests a token for `crm cluster join`, which is the message of the `done` response. */
  generateToken(): Promise<Response> {
    return this.sendAndWait((id) => ({ kind: "generate-token", id }));
  }

  private sendAndWait(buildFrame: (id: number) => ClientFrame): Promise<Response> {
    if (this.closeError) return Promise.reject(this.closeError);
    const id = ++this.lastId;
    return new Promise((resolve, reject) => {
      this.pending.set(id, { resolve, reject });
      this.send(buildFrame(id));
    });
  }

  /**
   * Yields the current state, and then the state after each change. A slow consumer skips to the newest state. The
   * iteration throws NotConnected if the connection is lost, and finishes after `close`.
   */
  watch(): AsyncIterable<ClusterState> {
    return {
      [Symbol.asyncIterator]: () => {
        const id = ++this.lastId;
        const watch = new Subscription(() => this.watches.delete(id));
        if (this.closeError) watch.fail(this.closeError);
        else {
          this.watches.set(id, watch);
          this.send({ kind: "watch", id });
        }
        return watch;
      },
    };
  }

  close(): void {
    for (const watch of this.watches.values()) watch.finish();
    this.disconnect("closed by this client");
  }

  private send(message: ClientFrame): void {
    this.socket.write(frame(clientFrameCodec.encode(message)));
  }

  private read(chunk: Buffer): void {
    this.reader.push(chunk);
    try {
      for (let bytes = this.reader.next(); bytes && !this.closeError; bytes = this.reader.next()) this.receive(bytes);
    } catch (error) {
      this.disconnect(`the server at ${this.path} does not speak the Quorate protocol: ${errorMessage(error)}`);
    }
  }

  private receive(bytes: Buffer): void {
    const decoded = serverFrameCodec.decode(bytes);
    if (decoded.ok) this.dispatch(decoded.value);
    else
      this.disconnect(
        `the daemon at ${this.path} sent a message that this version cannot decode: ${decoded.reason}; ` +
          "if the daemon is a newer version of Quorate, install that version again",
      );
  }

  private dispatch(message: ServerFrame): void {
    switch (message.kind) {
      case "response":
        this.pending.get(message.id)?.resolve(message.response);
        this.pending.delete(message.id);
        return;
      case "state":
        this.watches.get(message.id)?.offer(message.state);
        return;
      case "goodbye":
        this.disconnect(`the daemon at ${this.path} closed the connection: ${message.reason}`);
    }
  }

  private disconnect(message: string): void {
    if (this.closeError) return;
    this.closeError = new NotConnected(this.path, message);
    for (const { reject } of this.pending.values()) reject(this.closeError);
    for (const watch of this.watches.values()) watch.fail(this.closeError);
    this.pending.clear();
    this.socket.destroy();
  }
}

/** One subscription. Buffers only the newest state. */
class Subscription implements AsyncIterator<ClusterState> {
  private newest: ClusterState | undefined;
  private failure: NotConnected | undefined;
  private finished = false;
  private wake: (() => void) | undefined;

  constructor(private readonly unregister: () => void) {}

  offer(state: ClusterState): void {
    this.newest = state;
    this.wake?.();
  }

  fail(error: NotConnected): void {
    this.failure = error;
    this.wake?.();
  }

  finish(): void {
    this.finished = true;
    this.wake?.();
  }

  async next(): Promise<IteratorResult<ClusterState>> {
    while (!this.finished) {
      const state = this.newest;
      this.newest = undefined;
      if (state) return { done: false, value: state };
      if (this.failure) throw this.failure;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return { done: true, value: undefined };
  }

  async return(): Promise<IteratorResult<ClusterState>> {
    this.unregister();
    this.finish();
    return { done: true, value: undefined };
  }
}

async function connect(path: string): Promise<Socket> {
  const socket = createConnection(path);
  await once(socket, "connect");
  return socket;
}

/**
 * Returns a message that says what the daemon is waiting for before it can open its socket at `path`. Returns undefined if
 * no daemon is waiting.
 */
export async function describeStartupWait(path = socketPath()): Promise<string | undefined> {
  const signal = AbortSignal.timeout(STARTUP_REPLY_TIMEOUT_MS);
  let reason = "";
  try {
    const socket = createConnection({ path: join(dirname(path), STARTUP_SOCKET_NAME), signal });
    for await (const chunk of socket.setEncoding("utf8")) {
      reason += chunk;
      if (reason.length > MAX_STARTUP_REPLY_LENGTH) return undefined;
    }
  } catch {
    return undefined;
  }
  return reason ? `quorated is running, but is ${reason}` : undefined;
}

async function connectionError(path: string, error: unknown): Promise<NotConnected> {
  const wait = await describeStartupWait(path);
  if (wait) return new NotConnected(path, wait);
  switch (errorCode(error)) {
    case "ENOENT":
    case "ECONNREFUSED":
      return new NotConnected(path, `cannot connect to quorated at ${path}: ${adviceWithoutDaemon(path)}`);
    case "EACCES":
      return new NotConnected(
        path,
        `permission denied for ${path}: ` +
          "run as root or as a member of the group haclient (haclient-ro for read-only access)",
      );
    default:
      return new NotConnected(path, `cannot open ${path}: ${errorMessage(error)}; check QUORATE_SOCKET`);
  }
}

function adviceWithoutDaemon(path: string): string {
  // Not `existsSync`: a user who may not search the directory cannot tell whether the file is there.
  const isNew = () => unlessThrown(() => statSync(DEFAULT_PATHS.configFile, { throwIfNoEntry: false }) === undefined);
  return dirname(path) === DEFAULT_PATHS.runDir && isNew()
    ? "this machine is in no cluster yet; create one with `crm cluster init`, or join one with `crm cluster join TOKEN`"
    : "start it with `crm cluster start`, or set QUORATE_SOCKET to its socket";
}

function errorCode(error: unknown): string | undefined {
  return error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
}
