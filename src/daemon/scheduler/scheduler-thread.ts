/** The scheduler thread (see scheduler-worker.ts). Replies to each job with a result or an exception. */
import { parentPort } from "node:worker_threads";
import {
  runSchedulerJob,
  type SchedulerJob,
  type SchedulerResult,
} from "../../core/resources/planner/scheduler-job.js";
import { optimizeIfBusy } from "../system/optimizer.js";
import { type Delta, DeltaDecoder } from "../workers/delta.js";
import { WARM_UP_JOBS } from "./warm-up.js";

export type Reply = { readonly result: SchedulerResult } | { readonly error: unknown };

/** V8 starts to optimize property accesses only after several calls of a function. */
const WARM_UP_ROUNDS = 4;

/**
 * Warms up the scheduler, and starts accepting jobs. This is the entry point for bin/command.js, and the thread keeps
 * running after it returns 0.
 */
export function runSchedulerThread(): number {
  for (let round = 0; round < WARM_UP_ROUNDS; round++) for (const job of WARM_UP_JOBS) runSchedulerJob(job);

  const jobs = new DeltaDecoder<SchedulerJob>();
  parentPort?.on("message", (delta: Delta) => {
    const job = jobs.decode(delta);
    try {
      optimizeIfBusy(job.input.configuration);
      parentPort?.postMessage({ result: runSchedulerJob(job) } satisfies Reply);
    } catch (error) {
      parentPort?.postMessage({ error } satisfies Reply);
    }
  });
  return 0;
}
