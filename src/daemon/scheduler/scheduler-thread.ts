/** The scheduler thread (see scheduler-worker.ts). Replies to each job with a result or an exception. */
import { parentPort } from "node:worker_threads";
import { runSchedulerJob, type SchedulerJob, type SchedulerResult } from "../../core/planner/scheduler-job.js";
import { WARM_UP_JOB } from "./warm-up.js";

export type Reply = { readonly result: SchedulerResult } | { readonly error: unknown };

/** The entry point in bin/command.js. The thread keeps running after it returns. */
export function runSchedulerThread(): number {
  runSchedulerJob(WARM_UP_JOB);

  parentPort?.on("message", (job: SchedulerJob) => {
    try {
      parentPort?.postMessage({ result: runSchedulerJob(job) } satisfies Reply);
    } catch (error) {
      parentPort?.postMessage({ error } satisfies Reply);
    }
  });
  return 0;
}
