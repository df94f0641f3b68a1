/** The main thread's side of the store. Encoding, checksums, compaction and disk I/O happen in store-worker.ts. */
import type { Revision } from "../../core/cib/revision.js";
import type { DiskRecord, DiskState } from "../../core/node/io.js";
import type { Answer, Question } from "../../core/node/thinking.js";
import { isWorthSaving } from "../decision-files.js";
import type { Logger } from "../log.js";
import { DeltaEncoder } from "../threads/delta.js";
import { Thread } from "../threads/thread.js";
import type { StoreService, StoreSettings } from "./store-worker.js";

export class StoreThread {
  private readonly revisions = new DeltaEncoder<Revision>();
  private readonly questions = new DeltaEncoder<Question>();

  private constructor(
    private readonly thread: Thread<StoreService>,
    readonly disk: DiskState,
    readonly incarnation: number,
  ) {}

  /** Rejects like `Store.open`. `onFatal` is called if the thread dies, since it is then unknown what is on disk. */
  static async open(settings: StoreSettings, logger: Logger, onFatal: (error: Error) => void): Promise<StoreThread> {
    const thread = new Thread<StoreService>("store-worker", {}, logger, onFatal);
    try {
      const { disk, incarnation } = await thread.call("open", settings);
      return new StoreThread(thread, disk, incarnation);
    } catch (error) {
      await thread.terminate();
      throw error;
    }
  }

  /** See `Store.persist`. */
  persist(record: DiskRecord): Promise<string | undefined> {
    if (record.kind !== "revision") return this.thread.call("persist", record);
    return this.thread.call("persistRevision", this.revisions.encode(record.revision));
  }

  /** Call once the run directory exists, and before `saveDecision`. */
  openDecisions(stateDir: string, runDir: string): void {
    this.thread.notify("openDecisions", stateDir, runDir);
  }

  saveDecision(question: Question, answer: Answer): void {
    if (isWorthSaving(answer)) this.thread.notify("saveDecision", this.questions.encode(question));
  }

  async close(): Promise<void> {
    await this.thread.call("close");
    await this.thread.terminate();
  }
}
