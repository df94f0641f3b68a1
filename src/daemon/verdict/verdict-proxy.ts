/** The main process's side of verdict-worker.ts. The worker runs only on the DC, and only if an alert receives the verdict. */
import type { VerdictLog } from "../../core/alerts/verdict-log.js";
import type { NodeInput } from "../../core/protocol/host-io.js";
import { ListSource, type Queryable } from "../ipc/replica.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../workers/delta.js";
import { WorkerProcess } from "../workers/worker-process.js";
import type { VerdictSource } from "./verdict-source.js";

/** A new DC is often in a failover, which must not compete with the start of a process. */
const START_DELAY_MS = 2000;
/** A node ceases to be the DC for a moment at each change of the membership, so the worker stays for a while. */
const IDLE_CHECK_MS = 60_000;
const ENTRIES_PER_PULL = 50;

export interface VerdictHost extends Pick<Queryable, "state" | "journal"> {
  verdictLog(): VerdictLog;
  reportsVerdict(): boolean;
  input(input: NodeInput): void;
}

export class VerdictProxy {
  private worker: WorkerProcess<object> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private hasChanged = true;
  private isClosed = false;

  constructor(
    private readonly host: VerdictHost,
    private readonly logger: Logger,
  ) {}

  /** Call when the state that clients see has changed. */
  changed(): void {
    this.hasChanged = true;
    if (!this.timer && !this.isClosed && this.host.reportsVerdict()) this.checkAfter(START_DELAY_MS);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.timer);
    await this.worker?.terminate();
  }

  private checkAfter(delayMs: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.startOrStop(), delayMs).unref();
  }

  private startOrStop(): void {
    this.timer = undefined;
    if (!this.host.reportsVerdict()) {
      void this.worker?.terminate();
      this.worker = undefined;
      return;
    }
    this.checkAfter(IDLE_CHECK_MS);
    try {
      this.worker ??= new WorkerProcess("verdict-worker", this.createSource(), this.logger, (error) =>
        this.restartAfter(error),
      );
    } catch (error) {
      this.restartAfter(error as Error);
    }
  }

  private restartAfter({ message }: Error): void {
    this.logger.error(`the worker that watches the verdict has failed, and will be restarted: ${message}`);
    this.worker = undefined;
    if (!this.isClosed) this.checkAfter(START_DELAY_MS);
  }

  private createSource(): VerdictSource {
    const { host } = this;
    const states = new DeltaEncoder();
    const journal = new ListSource(ENTRIES_PER_PULL);
    const verdictLog = new ListSource(ENTRIES_PER_PULL);
    return {
      hasChanged: () => this.hasChanged,
      pullState: () => {
        this.hasChanged = false;
        return states.encode(host.state());
      },
      pullJournal: () => journal.nextUpdate(host.journal()),
      pullVerdictLog: () => verdictLog.nextUpdate(host.verdictLog()),
      report: (message, follows) => host.input({ kind: "verdict-changed", message, follows }),
    };
  }
}
