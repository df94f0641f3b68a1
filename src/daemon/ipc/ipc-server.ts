/**
 * Serves local clients on `quorated.sock` (administrators) and `quorated.ro.sock` (read-only, public fields only).
 *
 * Requests are renumbered, so that ids of different clients cannot collide. Subscribers get the latest state at most
 * every 50 ms. The server runs in a worker process (ipc-worker.ts) and charges all work to the client's user
 * (quota.ts).
 *
 * The author of a request is the authenticated user (peer-credentials.ts). Requests denied by the read-only socket or
 * by an ACL (access-control.ts) are recorded in the journal.
 */

import type { Server, Socket } from "node:net";
import { PUBLIC_PROJECTION, projectResponse } from "../../core/access/projection.js";
import { RefusalBudget } from "../../core/access/refusal-budget.js";
import type { Revision } from "../../core/cib/revisions/revision.js";
import { narrowState, type StateScope } from "../../core/client/state-scope.js";
import type { ClusterState, Request, Response } from "../../core/protocol/client-api.js";
import { HistoryFrameEncoder } from "../../wire/history-frame.js";
import { AccessControl, type AccessDecision } from "./access-control.js";
import { FairQueue, UserQueue } from "./fair-queue.js";
import { IpcClient, QUERY_KINDS } from "./ipc-client.js";
import { ADMINISTRATORS, listenAt, READERS, readOnlySocketPath, socketPath } from "./ipc-sockets.js";
import { type Caller, ClientAuthenticator, isRoot, quotaOwner } from "./peer-credentials.js";
import { limitsFor, Quota, quotaKey } from "./quota.js";

const NOTIFY_INTERVAL_MS = 50;

/** The node's interface to the IPC server. */
export interface IpcHost {
  readonly request: (id: number, author: string, request: Request) => void;
  /** Records a denied request. */
  readonly refused: (author: string, request: Request, message: string) => void;
  readonly state: () => ClusterState;
  /** Brings `state` up to date, if it is a replica. */
  readonly refresh?: () => Promise<void>;
  /** Returns whether a Pacemaker on this machine has ACLs. Never rejects. */
  readonly hasPacemakerAcls?: () => Promise<boolean>;
  /** Creates a join token. */
  readonly invite: (author: string) => string | Promise<string>;
}

export class IpcServer {
  private readonly clients = new Map<IpcClient, Quota>();
  private readonly quotas = new Map<string, Quota>();
  private readonly queue = new FairQueue(() => this.host.refresh?.());
  private readonly pendingReplies = new Map<number, (response: Response) => void>();
  private readonly servers: Server[] = [];
  /** The connections that arrive during `open`, each with the function that accepts it. Undefined afterwards. */
  private earlyConnections: Map<Socket, () => void> | undefined = new Map();
  private lastId = 0;
  private notifyTimer: NodeJS.Timeout | undefined;
  private dirty = false;
  private readonly refusals = new RefusalBudget();
  private readonly access: AccessControl;

  private constructor(private readonly host: IpcHost) {
    this.access = new AccessControl(host.state);
  }

  /**
   * Rejects if a socket cannot be created. No client is served before the caller has resumed, because the caller needs
   * the server to reply, and may have privileges to drop.
   */
  static async open(runDirectory: string, host: IpcHost): Promise<IpcServer> {
    const ipc = new IpcServer(host);
    try {
      const path = socketPath(runDirectory);
      ipc.servers.push(await listenAt(path, ADMINISTRATORS, ipc.acceptor(false)));
      const readOnly = readOnlySocketPath(runDirectory);
      ipc.servers.push(await listenAt(readOnly, READERS, ipc.acceptor(true)));
      setImmediate(() => ipc.acceptEarlyConnections());
      return ipc;
    } catch (error) {
      ipc.close();
      throw error;
    }
  }

  /** Delivers the node's response. Does nothing if the client has disconnected. */
  reply(id: number, response: Response): void {
    const callback = this.pendingReplies.get(id);
    this.pendingReplies.delete(id);
    callback?.(response);
  }

  /** Notifies subscribers of a state change, immediately unless they were notified in the last 50 ms. */
  changed(): void {
    this.dirty = true;
    if (!this.notifyTimer) this.notifySubscribers();
  }

  close(): void {
    clearTimeout(this.notifyTimer);
    for (const server of this.servers) server.close();
    for (const socket of this.earlyConnections?.keys() ?? []) socket.destroy();
    for (const client of [...this.clients.keys()]) client.disconnect("the daemon is shutting down");
  }

  private acceptor(readOnly: boolean): (socket: Socket) => void {
    const authenticator = new ClientAuthenticator();
    return (socket) => {
      const accept = () => this.accept(socket, readOnly, authenticator);
      if (!this.earlyConnections) return accept();
      socket.on("error", () => undefined);
      this.earlyConnections.set(socket, accept);
    };
  }

  private acceptEarlyConnections(): void {
    for (const [socket, accept] of this.earlyConnections ?? []) if (!socket.destroyed) accept();
    this.earlyConnections = undefined;
  }

  private accept(socket: Socket, readOnly: boolean, authenticator: ClientAuthenticator): void {
    const client: IpcClient = new IpcClient(socket, readOnly, {
      authenticate: async () => {
        const caller = await authenticator.authenticate(socket);
        if (this.clients.has(client)) this.assignQuota(client, caller);
        const isUnderPacemakerAcls = !isRoot(caller) && (await this.host.hasPacemakerAcls?.()) === true;
        return { ...caller, isUnderPacemakerAcls };
      },
      onRefused: (caller, request, message) => this.recordDenial(caller, request, message),
      onRequest: (...args) => this.handleRequest(...args),
      onInvite: async (requester, id, caller) => {
        const denial = this.access.authorizeInvite(caller);
        requester.answer(id, denial ?? { kind: "done", message: await this.host.invite(caller.name) });
      },
      stateFor: (subscriber) => this.stateFor(subscriber),
      schedule: (job) => this.clients.get(client)?.userQueue.add(client, job),
      onBuffered: () => this.clients.get(client)?.enforceBufferLimit(client),
      onClosed: () => {
        const quota = this.clients.get(client);
        this.clients.delete(client);
        // A connection counts against the quota for as long as it holds a file descriptor.
        if (socket.destroyed) quota?.release(client);
        else socket.once("close", () => quota?.release(client));
      },
    });
    this.assignQuota(client, undefined);
  }

  private assignQuota(client: IpcClient, caller: Caller | undefined): void {
    const { readOnly } = client;
    const key = quotaKey(readOnly, caller);
    const quota = this.quotas.get(key) ?? new Quota(limitsFor(readOnly, caller), new UserQueue(this.queue, readOnly));
    this.quotas.set(key, quota);
    this.clients.get(client)?.release(client);
    this.clients.set(client, quota);
    quota.admit(client);
  }

  private recordDenial(caller: Caller, request: Request, message: string): void {
    // `crm why` asks these for every user, and does without the answers.
    if (request.kind === "inspect-host" && ["diagnose", "inspect-service"].includes(request.task)) return;
    const messageToRecord = this.refusals.admit(quotaOwner(caller), message, performance.now());
    if (messageToRecord !== undefined) this.host.refused(caller.name, request, messageToRecord);
  }

  /** Checks quota and permissions, then forwards the request to the node. */
  private handleRequest(client: IpcClient, id: number, caller: Caller, request: Request, scope?: StateScope): void {
    const quota = this.clients.get(client);
    if (!quota) return;
    const excess = findExcess(quota, request);
    if (excess) {
      client.answer(id, { kind: "refused", code: "try-again", message: excess });
      return;
    }
    const decision = this.authorize(caller, request);
    if (decision.kind !== "allowed") {
      if (decision.kind === "refused") this.recordDenial(caller, request, decision.message);
      client.answer(id, decision);
      return;
    }
    const { message } = decision;
    const isQuery = QUERY_KINDS.has(request.kind);
    if (isQuery) client.pauseUntilAnswered(id);
    quota.openRequests += 1;
    this.pendingReplies.set(++this.lastId, (response) => {
      quota.openRequests -= 1;
      if (!this.clients.has(client)) return;
      const reply = message !== undefined && response.kind === "done" ? { ...response, message } : response;
      const answer = () => client.answer(id, withinScope(this.filterResponse(client, reply), scope));
      if (reply.kind === "history") quota.addBulkJob(client, this.sendHistory(client, id, reply.revisions));
      else if (isQuery) quota.userQueue.add(client, answer);
      else answer();
    });
    this.host.request(this.lastId, caller.name, decision.request);
  }

  /**
   * Returns the access decision, which is a refusal if the checks throw. A request has not been validated yet, so one
   * that makes the checks throw must not end this process.
   */
  private authorize(caller: Caller, request: Request): AccessDecision {
    try {
      return this.access.authorize(caller, request);
    } catch (error) {
      // The error's message can quote a hidden value.
      const message = `the ${request.kind} request could not be checked and changed nothing (${(error as Error).name})`;
      return { kind: "refused", code: "invalid", message };
    }
  }

  /** Filters and encodes one revision per step. The oldest are left out if they do not fit into a frame. */
  private *sendHistory(client: IpcClient, id: number, revisions: readonly Revision[]): Generator<void> {
    const encoder = new HistoryFrameEncoder();
    for (const revision of [...revisions].reverse()) {
      const filtered = this.filterResponse(client, { kind: "history", revisions: [revision] });
      if (filtered.kind !== "history") return client.answer(id, filtered);
      if (!encoder.prepend(filtered.revisions)) break;
      yield;
    }
    client.answerEncoded(id, encoder.finish(id));
  }

  private filterResponse(client: IpcClient, response: Response): Response {
    const filtered = this.access.filterResponse(client.caller, response);
    return client.readOnly ? projectResponse(filtered, PUBLIC_PROJECTION) : filtered;
  }

  private notifySubscribers(): void {
    this.dirty = false;
    this.notifyTimer = setTimeout(() => {
      this.notifyTimer = undefined;
      if (this.dirty) this.notifySubscribers();
    }, NOTIFY_INTERVAL_MS);
    for (const client of this.clients.keys()) client.stateChanged();
  }

  private stateFor(client: IpcClient): ClusterState | undefined {
    const filtered = this.filterResponse(client, { kind: "state", state: this.host.state() });
    if (filtered.kind === "refused") client.disconnect(filtered.message);
    return filtered.kind === "state" ? filtered.state : undefined;
  }
}

/** The response must be filtered first. Otherwise the choice of the part could reveal a hidden value. */
function withinScope(response: Response, scope: StateScope | undefined): Response {
  return scope && response.kind === "state" ? { ...response, state: narrowState(response.state, scope) } : response;
}

/** Describes the limit that the request exceeds, if any. */
function findExcess(quota: Quota, request: Request): string | undefined {
  const { openRequests, limits } = quota;
  if (openRequests >= limits.openRequests) return `too many pending requests from this user (${openRequests})`;
  if (request.kind === "get-traffic" && !quota.admitTrafficQuery(performance.now()))
    return `more than ${limits.trafficQueriesPerSecond} traffic queries per second from this user`;
  return undefined;
}
