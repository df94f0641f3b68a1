/** The worker that serves the IPC sockets. It answers queries from a replica and forwards all other requests. */
import { existsSync } from "node:fs";
import type { Revision } from "../../core/cib/revisions/revision.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { newestEntries } from "../../core/journal/state.js";
import type { ClusterState, Request, Response } from "../../core/protocol/client-api.js";
import { optimizeIfBusy } from "../system/optimizer.js";
import { ensurePrivateDirectory } from "../system/private-directory.js";
import { type Delta, DeltaDecoder } from "../workers/delta.js";
import { dropRoot, unprivilegedAccount } from "../workers/privileges.js";
import { connectToMain } from "../workers/worker-process.js";
import { type IpcHost, IpcServer } from "./ipc-server.js";
import { socketPath } from "./ipc-sockets.js";
import { ListReplica, type ListUpdate } from "./replica.js";

const SOCKET_CHECK_MS = 2000;

export interface IpcService {
  open(runDirectory: string): Promise<void>;
  /** Tells the worker that the state has changed since it was last pulled. */
  changed(): void;
  close(): void;
}

/** Calls that the main process provides (ipc-proxy.ts). */
export interface NodeService {
  pullState(): Delta;
  pullHistory(): ListUpdate;
  pullJournal(): ListUpdate;
  hasPacemakerAcls(): Promise<boolean>;
  request(author: string, request: Request): Promise<Response>;
  readonly refused: IpcHost["refused"];
  readonly invite: IpcHost["invite"];
}

export function runIpcWorker(): void {
  let server: IpcServer | undefined;
  let state: ClusterState;
  const service: IpcService = {
    open: async (runDirectory) => {
      await refresh();
      await ensurePrivateDirectory(runDirectory, 0o755);
      const account = await unprivilegedAccount(runDirectory, logger);
      server = await IpcServer.open(runDirectory, host);
      dropRoot(account);
      setInterval(() => exitIfRemoved(socketPath(runDirectory)), SOCKET_CHECK_MS).unref();
    },
    changed: () => server?.changed(),
    close: () => server?.close(),
  };
  const { main, logger } = connectToMain<NodeService>(service);
  const states = new DeltaDecoder<ClusterState>();
  const history = new ListReplica<Revision>(() => main.call("pullHistory"));
  const journal = new ListReplica<JournalEntry>(() => main.call("pullJournal"));
  const host: IpcHost = {
    refresh,
    state: () => state,
    request: (id, author, request) => void answer(author, request).then((response) => server?.reply(id, response)),
    refused: (...args) => main.notify("refused", ...args),
    hasPacemakerAcls: () => main.call("hasPacemakerAcls").catch(() => true),
    invite: (author) => main.call("invite", author),
  };

  /** Exits if the socket was removed. The replacement worker recreates the run directory and the sockets. */
  function exitIfRemoved(socket: string): void {
    if (existsSync(socket)) return;
    logger.warn(`${socket} was removed and will be recreated`);
    process.exit(1);
  }

  async function refresh(): Promise<void> {
    state = states.decode(await main.call("pullState"));
    optimizeIfBusy(state.revision.configuration);
  }

  async function answer(author: string, request: Request): Promise<Response> {
    switch (request.kind) {
      case "get-state":
        return { kind: "state", state };
      case "get-history":
        return { kind: "history", revisions: await history.read() };
      case "get-journal":
        return { kind: "journal", entries: newestEntries({ entries: await journal.read() }, request) };
      default:
        return main.call("request", author, request);
    }
  }
}
