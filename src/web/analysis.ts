/**
 * Runs everything that needs the scheduler in a thread, one job at a time, so that it cannot delay health endpoints. The
 * queue, the thread's heap and the time for each job are bounded.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { AnalysisJob } from "./analysis-worker.js";
import { HttpError } from "./http-error.js";
import type { Snapshot } from "./snapshot.js";

const LAUNCHER = new URL("../../../bin/tool.js", import.meta.url);
const MAX_JOBS = 8;
const JOB_TIMEOUT_MS = 20_000;
const HEAP_MIB = 192;
/** The thread is ended after this long without jobs, to free its memory. */
const IDLE_MS = 60_000;

export class Analyst {
  private worker: Worker | undefined;
  private idleTimer: NodeJS.Timeout | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private jobs = 0;

  /** Resolves to a JSON text, which is cached in the snapshot. Throws HttpError 429 if the queue is full. */
  analyse(snapshot: Snapshot, kind: AnalysisJob["kind"], subject = ""): Promise<string> {
    return snapshot.cached(`${kind}/${subject}`, () => {
      if (this.jobs >= MAX_JOBS) throw new HttpError(429, "too many simulations are waiting; try again shortly");
      this.jobs += 1;
      const result = this.queue.then(() => this.run({ kind, subject, state: snapshot.state, time: snapshot.time }));
      this.queue = result.catch(() => undefined).then(() => (this.jobs -= 1));
      return result;
    });
  }

  stop(): void {
    void this.worker?.terminate();
    this.worker = undefined;
  }

  private async run(job: AnalysisJob): Promise<string> {
    clearTimeout(this.idleTimer);
    this.worker ??= startWorker();
    try {
      this.worker.postMessage(job);
      const [json] = await once(this.worker, "message", { signal: AbortSignal.timeout(JOB_TIMEOUT_MS) });
      return json;
    } catch (error) {
      this.stop();
      const { name, message } = error as Error;
      const reason = name === "AbortError" ? `it took longer than ${JOB_TIMEOUT_MS / 1000} s` : message;
      throw new HttpError(503, `the ${job.kind} failed: ${reason}`);
    } finally {
      this.idleTimer = setTimeout(() => this.stop(), IDLE_MS).unref();
    }
  }
}

function startWorker(): Worker {
  const worker = new Worker(LAUNCHER, { argv: ["web-analysis"], resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB } });
  // Errors are reported to the job that caused them. One that arrives after its timeout must not end the server.
  return worker.on("error", () => undefined);
}
