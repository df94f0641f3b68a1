/** The main process's side of the store. Encoding, checksums, compaction and disk I/O happen in store-worker.ts. */
import type { Revision } from "../../core/cib/revision.js";
import type { DiskRecord, DiskState } from "../../core/node/io.js";
import type { Answer, Question } from "../../core/node/thinking.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../workers/delta.js";
import { WorkerProcess } from "../workers/worker-process.js";
import type { StoreService, StoreSettings } from "./store-worker.js";

export class StoreProxy {
  private readonly revisions = new DeltaEncoder<Revision>();
  private readonly questions = new DeltaEncoder<Question>();

  private constructor(
    private readonly worker: WorkerProcess<StoreService>,
    readonly disk: DiskState,
    readonly incarnation: number,
  ) {}

  /** Rejects like `Store.open`. `onFatal` is called if the worker dies, since it is then unknown what is on disk. */
  static async open(settings: StoreSettings, logger: Logger, onFatal: (error: Error) => void): Promise<StoreProxy> {
    const worker = new WorkerProcess<StoreService>("store-worker", {}, logger, onFatal);
    try {
      const { disk, incarnation } = await worker.call("open", settings);
      return new StoreProxy(worker, disk, incarnation);
    } catch (error) {
      await worker.terminate();
      throw error;
    }
  }

  /** See `Store.persist`. */
  persist(record: DiskRecord): Promise<string | undefined> {
    if (record.kind !== "revision") return this.worker.call("persist", record);
    return this.worker.call("persistRevision", this.revisions.encode(record.revision));
  }

  /** Call once the run directory exists, and before `think`. */
  openDecisions(stateDir: string, runDir: string): void {
    this.worker.notify("openDecisions", stateDir, runDir);
  }

  /** See `Thinker.think`. */
  think(question: Question): Promise<Answer> {
    return this.worker.call("think", this.questions.encode(question));
  }

  async close(): Promise<void> {
    await this.worker.call("close");
    await this.worker.terminate();
  }
}
