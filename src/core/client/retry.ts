/**
 * The client's retry logic, as a pure state machine. The commands (client/submit.ts) and the simulator both run it.
 *
 * A write has one of three results: `done`, the refusal `outcome-unknown`, or another refusal, which means that no
 * attempt was or will be applied. After an attempt with an unknown outcome only the first two remain possible.
 */
import type { RevisionVersion } from "../cib/revisions/revision.js";
import type { Millis } from "../model/duration.js";
import type { RefusalCode } from "../model/refusal.js";
import { REQUEST_CLASSES, type Request, type Response } from "../protocol/client-api.js";

/** How long after the first attempt a retry may begin: enough for a DC election. */
export const RETRY_WINDOW_MS: Millis = 10_000;
export const RETRY_PAUSE_MS: Millis = 200;
/** Longer than the DC takes to abort and revert a write to a hanging disk. */
const RESPONSE_TIMEOUT_MS: Millis = 60_000;

export interface Submission {
  readonly request: Request;
  /** Unique among all writes to the cluster. */
  readonly id: string;
  /** A version of the configuration that the client saw before the first attempt. */
  readonly since: RevisionVersion;
  /** The monotonic time in milliseconds after which no retry begins. */
  readonly retryUntil: number;
  /** The error of the first attempt that may have been applied. Absent if none can have been. */
  readonly uncertainError?: string;
}

export type AttemptResult =
  | Response
  /** There was no connection to the daemon, so nothing was sent. */
  | { readonly kind: "not-sent"; readonly message: string }
  /** The request was sent, and then the connection broke or the timeout expired. */
  | { readonly kind: "no-answer"; readonly message: string };

export type RetryStep =
  | { readonly kind: "finished"; readonly response: Response }
  /** Send `nextAttempt(submission)` after RETRY_PAUSE_MS. */
  | { readonly kind: "retry"; readonly submission: Submission };

/** Returns the request to send. A write that the DC deduplicates gets the submission's id. */
export function nextAttempt({ request, id, since, uncertainError }: Submission): Request {
  if (!["revision", "status"].includes(REQUEST_CLASSES[request.kind])) return request;
  return { ...request, attempt: uncertainError === undefined ? { id } : { id, retrySince: since } };
}

/**
 * Returns how long to wait for the response to one attempt. Undefined if the request runs an agent, which has a
 * timeout.
 */
export function responseTimeout({ kind }: Request): Millis | undefined {
  return ["force-operation", "query-device", "reload"].includes(kind) ? undefined : RESPONSE_TIMEOUT_MS;
}

type AttemptFailure = Extract<AttemptResult, { kind: "refused" | "not-sent" | "no-answer" }>;

/** Decides whether to retry after an attempt. `now` is monotonic time in milliseconds. */
export function afterAttempt(previous: Submission, result: AttemptResult, now: number): RetryStep {
  if (result.kind !== "refused" && result.kind !== "not-sent" && result.kind !== "no-answer")
    return { kind: "finished", response: result };
  const code = classifyFailure(previous.request, result);
  const submission = code === "outcome-unknown" ? { uncertainError: result.message, ...previous } : previous;
  if (now < submission.retryUntil && mayRetry(submission, result, code)) return { kind: "retry", submission };
  const { uncertainError } = submission;
  if (uncertainError === undefined)
    return { kind: "finished", response: { kind: "refused", code, message: result.message } };
  const message =
    uncertainError === result.message ? uncertainError : `${uncertainError}; the last retry failed: ${result.message}`;
  return { kind: "finished", response: { kind: "refused", code: "outcome-unknown", message } };
}

function classifyFailure(request: Request, failure: AttemptFailure): RefusalCode {
  const isRead = REQUEST_CLASSES[request.kind] === "read" || request.validateOnly;
  if (failure.kind === "refused") return isRead && failure.code === "outcome-unknown" ? "try-again" : failure.code;
  return failure.kind === "no-answer" && !isRead ? "outcome-unknown" : "not-connected";
}

/**
 * Returns whether the request may be sent again after this failure. A missing daemon or quorum is reported at once,
 * unless waiting for it could resolve an unknown outcome.
 */
function mayRetry({ request, uncertainError }: Submission, failure: AttemptFailure, code: RefusalCode): boolean {
  const isTransient = code === "not-connected" || code === "try-again";
  if (uncertainError === undefined) return isTransient && failure.kind === "refused";
  return (
    REQUEST_CLASSES[request.kind] !== "once" && (isTransient || code === "outcome-unknown" || code === "no-quorum")
  );
}
