/**
 * Runs the scheduler on a worker thread, one job at a time, with limits on time and memory.
 *
 * An exception, a timeout or the death of the thread becomes a `failed` result. There is no fallback to the main
 * thread, where the same input would stop heartbeats. Every node starts the thread with the daemon, so that a new DC
 * does not load or compile the scheduler during a failover (warm-up.ts).
 */
import { Worker } from "node:worker_threads";
import { formatDuration } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { SchedulerJob, SchedulerResult } from "../../core/resources/planner/scheduler-job.js";
import type { WorkerLogger } from "../log.js";
import { DeltaEncoder } from "../workers/delta.js";
import { MAX_HEAP_MIB } from "../workers/privileges.js";
import type { Reply } from "./scheduler-thread.js";

const DEFAULTS = {
  timeoutMs: 30_000,
  heapMiB: MAX_HEAP_MIB,
  script: new URL("../../../../bin/tool.js", import.meta.url),
};

/**
 * With the larger default of Node.js, a single garbage collection can overshoot the heap limit so far that the whole
 * process aborts instead of the thread.
 */
const YOUNG_GENERATION_MIB = 48;

export class SchedulerWorker {
  private readonly settings: typeof DEFAULTS;
  private worker: Worker | undefined;
  /** The first entry is running. */
  private readonly queue: { readonly job: SchedulerJob; readonly resolve: (result: SchedulerResult) => void }[] = [];
  /** Unchanged parts keep their identity in the thread, which the scheduler's caches rely on. */
  private jobs = new DeltaEncoder<SchedulerJob>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly logger: WorkerLogger,
    settings: Partial<typeof DEFAULTS> = {},
  ) {
    this.settings = { ...DEFAULTS, ...settings };
    this.worker = this.startWorker();
  }

  /** Queues a job, and returns its result. Never rejects. */
  submit(job: SchedulerJob): Promise<SchedulerResult> {
    return new Promise((resolve) => {
      if (this.queue.push({ job, resolve }) === 1) this.run(job);
    });
  }

  /** Stops the scheduler's thread. Pending jobs never resolve. */
  async close(): Promise<void> {
    this.queue.length = 0;
    clearTimeout(this.timer);
    await this.stopWorker();
  }

  private run(job: SchedulerJob): void {
    const { timeoutMs } = this.settings;
    this.timer = setTimeout(() => this.abort(new Error(`timed out after ${formatDuration(timeoutMs)}`)), timeoutMs);
    try {
      this.worker ??= this.startWorker();
      this.worker.postMessage(this.jobs.encode(job));
    } catch (error) {
      this.abort(error);
    }
  }

  private finish(reply: Reply): void {
    clearTimeout(this.timer);
    if ("error" in reply) this.logger.error({ err: reply.error }, "error in the scheduler thread");
    this.queue.shift()?.resolve("error" in reply ? { kind: "failed", error: errorSummary(reply.error) } : reply.result);
    if (this.queue[0]) this.run(this.queue[0].job);
  }

  /** Fails the running job. The next one gets a new thread. */
  private abort(error: unknown): void {
    void this.stopWorker();
    this.finish({ error });
  }

  private startWorker(): Worker {
    const { script, heapMiB } = this.settings;
    this.jobs = new DeltaEncoder();
    const worker = new Worker(script, {
      argv: ["scheduler-thread"],
      resourceLimits: { maxOldGenerationSizeMb: heapMiB, maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    const onFailure = (error: Error) => this.worker === worker && this.abort(error);
    worker.on("message", (reply: Reply) => this.worker === worker && this.finish(reply));
    worker.on("error", onFailure).on("messageerror", onFailure);
    worker.on("exit", (code) => onFailure(new Error(`the scheduler thread exited with code ${code}`)));
    worker.unref();
    return worker;
  }

  private async stopWorker(): Promise<void> {
    const { worker } = this;
    this.worker = undefined;
    await worker?.terminate();
  }
}
