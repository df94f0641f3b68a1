/** The scheduler thread (see scheduler-worker.ts). Replies to each question with an answer or an exception. */
import { parentPort } from "node:worker_threads";
import { type Answer, type Question, think } from "../core/planner/scheduler-job.js";

export type Reply = { readonly answer: Answer } | { readonly error: unknown };

parentPort?.on("message", (question: Question) => {
  try {
    parentPort?.postMessage({ answer: think(question) } satisfies Reply);
  } catch (error) {
    parentPort?.postMessage({ error } satisfies Reply);
  }
});
