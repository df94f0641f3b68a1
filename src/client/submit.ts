/** Runs the retry state machine (core/client/retry.ts) against the local daemon. */
import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { RevisionVersion } from "../core/cib/revisions/revision.js";
import {
  type AttemptResult,
  afterAttempt,
  nextAttempt,
  RETRY_PAUSE_MS,
  RETRY_WINDOW_MS,
  responseTimeout,
  type Submission,
} from "../core/client/retry.js";
import type { StateScope } from "../core/client/state-scope.js";
import { REQUEST_CLASSES, type Request, type Response } from "../core/protocol/client-api.js";
import { type ClusterClient, NotConnected } from "./cluster-client.js";

/** Returns an open connection, or throws NotConnected. Called before every attempt. */
type Connect = () => Promise<ClusterClient>;

/**
 * Sends a request, with retries, and returns its final result. Connection failures are returned as refusals. `since` is
 * the latest version of the configuration that the caller has seen; the DC uses it to recognise a duplicate.
 */
export async function submit(
  connect: Connect,
  request: Request,
  since: RevisionVersion,
  scope?: StateScope,
): Promise<Response> {
  // A read needs no id, and loading node:crypto would take a tenth of its time.
  const id = REQUEST_CLASSES[request.kind] === "read" ? "" : randomBytes(9).toString("base64url");
  let submission: Submission = { request, id, since, retryUntil: performance.now() + RETRY_WINDOW_MS };
  for (;;) {
    const step = afterAttempt(
      submission,
      await sendAttempt(connect, nextAttempt(submission), scope),
      performance.now(),
    );
    if (step.kind === "finished") return step.response;
    submission = step.submission;
    await delay(RETRY_PAUSE_MS);
  }
}

async function sendAttempt(connect: Connect, request: Request, scope: StateScope | undefined): Promise<AttemptResult> {
  let client: ClusterClient | undefined;
  try {
    client = await connect();
    return await client.request(request, responseTimeout(request), scope);
  } catch (error) {
    if (!(error instanceof NotConnected)) throw error;
    return { kind: client ? "no-answer" : "not-sent", message: `Connection to cluster failed: ${error.message}` };
  }
}
