/**
 * The main process's side of IPC. Sockets, decoding, access control, queries and encoding are all in ipc-worker.ts.
 *
 * The worker handles untrusted input and holds no state of its own, so it is restarted if it dies or hangs. To its
 * clients this looks like a restart of the daemon.
 */

import { unlink } from "node:fs/promises";
import type { Request, Response } from "../../core/protocol/client-api.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../workers/delta.js";
import { WorkerProcess } from "../workers/worker-process.js";
import type { IpcHost } from "./ipc-server.js";
import { readOnlySocketPath, socketPath } from "./ipc-sockets.js";
import type { IpcService, NodeService } from "./ipc-worker.js";
import { PacemakerAcls } from "./pacemaker-acls.js";
import { ListSource, type Queryable } from "./replica.js";

const RESTART_DELAY_MS = 1000;
const REVISIONS_PER_PULL = 1;
const JOURNAL_ENTRIES_PER_PULL = 50;

export type IpcProxyHost = IpcHost & Queryable;

export class IpcProxy {
  private readonly pending = new Map<number, (response: Response) => void>();
  private readonly pacemakerAcls = new PacemakerAcls();
  private worker: WorkerProcess<IpcService> | undefined;
  private restartTimer: NodeJS.Timeout | undefined;
  private lastId = 0;
  private changeAnnounced = false;
  private closed = false;

  private constructor(
    private readonly runDirectory: string,
    private readonly host: IpcProxyHost,
    private readonly logger: Logger,
  ) {}

  /** Rejects if a socket cannot be created. */
  static async open(runDirectory: string, host: IpcProxyHost, logger: Logger): Promise<IpcProxy> {
    const ipc = new IpcProxy(runDirectory, host, logger);
    await ipc.start().catch(async (error) => {
      await ipc.close();
      throw error;
    });
    return ipc;
  }

  /** Submits an authorised request to the node. */
  request(author: string, request: Request): Promise<Response> {
    return new Promise((resolve) => {
      this.pending.set(++this.lastId, resolve);
      this.host.request(this.lastId, author, request);
    });
  }

  reply(id: number, response: Response): void {
    this.pending.get(id)?.(response);
    this.pending.delete(id);
  }

  changed(): void {
    if (!this.changeAnnounced) this.worker?.notify("changed");
    this.changeAnnounced = true;
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.restartTimer);
    // Let the replies of the node's last step reach the worker before it closes the connections.
    await new Promise(setImmediate);
    await this.worker?.call("close").catch(() => undefined);
    await this.worker?.terminate();
    // The worker has dropped root, so it cannot remove its sockets.
    for (const socket of [socketPath(this.runDirectory), readOnlySocketPath(this.runDirectory)])
      await unlink(socket).catch(() => undefined);
  }

  private async start(): Promise<void> {
    const { host } = this;
    const states = new DeltaEncoder();
    const history = new ListSource(REVISIONS_PER_PULL);
    const journal = new ListSource(JOURNAL_ENTRIES_PER_PULL);
    const service: NodeService = {
      pullState: () => {
        this.changeAnnounced = false;
        return states.encode(host.state());
      },
      pullHistory: () => history.nextUpdate(host.history()),
      pullJournal: () => journal.nextUpdate(host.journal()),
      request: (author, request) => this.request(author, request),
      hasPacemakerAcls: () => this.pacemakerAcls.areEnabled(),
      refused: host.refused,
      invite: host.invite,
    };
    const worker = new WorkerProcess<IpcService>("ipc-worker", service, this.logger, (error) =>
      this.restartAfter(error),
    );
    this.worker = worker;
    await worker.call("open", this.runDirectory);
  }

  private restartAfter(error: Error): void {
    void this.worker?.terminate();
    this.worker = undefined;
    if (this.closed) return;
    this.logger.error({ err: error }, `the IPC worker failed and will be restarted: ${error.message}`);
    clearTimeout(this.restartTimer);
    this.restartTimer = setTimeout(
      () => this.start().catch((startError) => this.restartAfter(startError)),
      RESTART_DELAY_MS,
    );
  }
}
