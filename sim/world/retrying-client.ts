/** A command in virtual time: runs the production retry state machine, as client/submit.ts does in real time. */
import {
  type AttemptResult,
  afterAttempt,
  nextAttempt,
  RETRY_PAUSE_MS,
  responseTimeout,
  type Submission,
} from "../../src/core/client/retry.js";
import type { Request, Response } from "../../src/core/protocol/client-api.js";
import type { EventQueue } from "../event-queue.js";
import { transmitRequest } from "./wire.js";

export interface ClientHost {
  readonly queue: EventQueue;
  send(request: Request, onResult: (result: AttemptResult) => void): void;
  /** Receives the final response. `wasInDoubt` is true if an attempt before the last one had an unknown outcome. */
  finish(response: Response, wasInDoubt: boolean): void;
}

export function runClient(host: ClientHost, submission: Submission): void {
  const { queue } = host;
  let isPending = true;
  const onResult = (result: AttemptResult) => {
    if (!isPending) return;
    isPending = false;
    const step = afterAttempt(submission, result, queue.now);
    if (step.kind === "finished") host.finish(step.response, submission.uncertainError !== undefined);
    else queue.after(RETRY_PAUSE_MS, () => runClient(host, step.submission));
  };
  const timeoutMs = responseTimeout(submission.request);
  if (timeoutMs !== undefined) queue.after(timeoutMs, () => onResult({ kind: "no-answer", message: "timed out" }));
  host.send(transmitRequest(nextAttempt(submission)), onResult);
}
