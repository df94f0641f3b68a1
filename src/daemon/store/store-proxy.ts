/** The main process's side of the store. Encoding, checksums, compaction and disk I/O happen in store-worker.ts. */
import type { Revision } from "../../core/cib/revisions/revision.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { DiskRecord, DiskState } from "../../core/protocol/host-io.js";
import type { SchedulerJob, SchedulerResult } from "../../core/resources/planner/scheduler-job.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../workers/delta.js";
import { RestartingWorker } from "../workers/restarting-worker.js";
import type { WorkerProcess } from "../workers/worker-process.js";
import { prepareStateDirectory } from "./state-format.js";
import { lockStateDirectory } from "./state-lock.js";
import type { StoreService, StoreSettings } from "./store-worker.js";
import { type WriteFailure, WriteInDoubtError } from "./write-failure.js";

/** The delta encoders for one worker. They are reset when the worker is replaced. */
class WorkerEncoders {
  readonly revisions = new DeltaEncoder<Revision>();
  readonly jobs = new DeltaEncoder<SchedulerJob>();
}

export class StoreProxy {
  private encoders = new WorkerEncoders();
  private archiveDirectories: [stateDir: string, runDir: string] | undefined;

  private constructor(
    private readonly worker: RestartingWorker<StoreService>,
    readonly disk: DiskState,
    readonly incarnation: number,
  ) {}

  /**
   * Locks the state directory until this process exits. Rejects like `lockStateDirectory` and `Store.open`. `onFatal` is
   * called if the worker dies and cannot be replaced.
   */
  static async open(settings: StoreSettings, logger: Logger, onFatal: (error: unknown) => void): Promise<StoreProxy> {
    let proxy: StoreProxy | undefined;
    const reopen = async (store: WorkerProcess<StoreService>) => proxy?.reopen(store, settings);
    const worker = new RestartingWorker({ program: "store-worker", served: {}, reopen, onFatal }, logger);
    try {
      await prepareStateDirectory(settings.stateDir);
      lockStateDirectory(settings.stateDir);
      const { disk, incarnation } = await worker.first.call("open", settings);
      proxy = new StoreProxy(worker, disk, incarnation);
      return proxy;
    } catch (error) {
      await worker.terminate();
      throw error;
    }
  }

  /**
   * Writes a record (see `Store.persist`), and returns the failure, if any. A write that the worker's death interrupts
   * has failed, but may be on disk.
   */
  persist(record: DiskRecord): Promise<WriteFailure | undefined> {
    return this.worker
      .use((store) =>
        record.kind === "revision"
          ? store.call("persistRevision", this.encoders.revisions.encode(record.revision))
          : store.call("persist", record),
      )
      .catch((error) => ({ error: new WriteInDoubtError(errorSummary(error)).message, isInDoubt: true }));
  }

  /** Opens the archive of scheduler inputs. Call it once the run directory exists, and before `runScheduler`. */
  openArchive(stateDir: string, runDir: string): void {
    this.archiveDirectories = [stateDir, runDir];
    this.worker.notify("openArchive", stateDir, runDir);
  }

  /**
   * Returns the result of a scheduler job (see `SchedulerWorker.submit`). A job that the worker's death interrupts is
   * repeated once.
   */
  runScheduler(job: SchedulerJob): Promise<SchedulerResult> {
    const attempt = () => this.worker.use((store) => store.call("runScheduler", this.encoders.jobs.encode(job)), false);
    return attempt()
      .catch(attempt)
      .catch((error) => ({ kind: "failed", error: errorSummary(error) }));
  }

  async close(): Promise<void> {
    await this.worker.call("close");
    await this.worker.terminate();
  }

  private async reopen(store: WorkerProcess<StoreService>, settings: StoreSettings): Promise<void> {
    this.encoders = new WorkerEncoders();
    await store.call("reopen", settings);
    if (this.archiveDirectories) store.notify("openArchive", ...this.archiveDirectories);
  }
}
