/**
 * The main thread's side of IPC. Sockets, decoding, access control, queries and encoding are all in ipc-worker.ts.
 *
 * That thread handles untrusted input and holds no state of its own, so it is restarted if it dies. To its clients this
 * looks like a restart of the daemon.
 */
import type { Request, Response } from "../../core/node/requests.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../threads/delta.js";
import { Thread } from "../threads/thread.js";
import type { IpcHost } from "./ipc-server.js";
import type { IpcService, NodeService } from "./ipc-worker.js";
import { ListSource, type Queryable } from "./replica.js";

const RESTART_DELAY_MS = 1000;
const REVISIONS_PER_PULL = 1;
const JOURNAL_ENTRIES_PER_PULL = 50;

export type IpcThreadHost = IpcHost & Queryable;

export class IpcThread {
  private readonly pending = new Map<number, (response: Response) => void>();
  private thread: Thread<IpcService> | undefined;
  private restart: NodeJS.Timeout | undefined;
  private lastId = 0;
  private changeAnnounced = false;
  private closed = false;

  private constructor(
    private readonly runDirectory: string,
    private readonly host: IpcThreadHost,
    private readonly logger: Logger,
  ) {}

  /** Rejects if a socket cannot be created. */
  static async open(runDirectory: string, host: IpcThreadHost, logger: Logger): Promise<IpcThread> {
    const ipc = new IpcThread(runDirectory, host, logger);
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
    if (!this.changeAnnounced) this.thread?.notify("changed");
    this.changeAnnounced = true;
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.restart);
    // Replies of the last step must be posted before the connections are closed.
    await new Promise(setImmediate);
    await this.thread?.call("close").catch(() => undefined);
    await this.thread?.terminate();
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
      refused: host.refused,
      invite: host.invite,
    };
    this.thread = new Thread("ipc-worker", service, this.logger, (error) => this.restartAfter(error));
    await this.thread.call("open", this.runDirectory);
  }

  private restartAfter(error: Error): void {
    void this.thread?.terminate();
    this.thread = undefined;
    if (this.closed) return;
    this.logger.error({ err: error }, `the IPC thread failed and will be restarted: ${error.message}`);
    clearTimeout(this.restart);
    this.restart = setTimeout(() => this.start().catch((next) => this.restartAfter(next)), RESTART_DELAY_MS);
  }
}
