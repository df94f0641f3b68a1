import assert from "node:assert/strict";
import { test } from "node:test";
import { type AttemptResult, afterAttempt, nextAttempt, type Submission } from "../../../../src/core/client/retry.js";
import type { RefusalCode } from "../../../../src/core/model/refusal.js";
import type { Request } from "../../../../src/core/protocol/client-api.js";

const EDIT: Request = { kind: "edit", edit: { kind: "property", set: {}, remove: ["x"] }, comment: "" };
const FENCE: Request = { kind: "fence", node: "lb1" };
const READ: Request = { kind: "get-state" };
const BASE_VERSION = { epoch: 1, number: 1 };

type Result = RefusalCode | "done" | "not-sent" | "no-answer";

function attemptResult(name: Result): AttemptResult {
  if (name === "done" || name === "not-sent" || name === "no-answer") return { kind: name, message: name };
  return { kind: "refused", code: name, message: name };
}

/** Submits a request whose attempts have the given results. The retry window allows three attempts. */
function runAttempts(request: Request, results: readonly Result[]) {
  let submission: Submission = { request, id: "id", since: BASE_VERSION, retryUntil: 2 };
  const sent: Request[] = [];
  for (const [now, result] of results.entries()) {
    sent.push(nextAttempt(submission));
    const step = afterAttempt(submission, attemptResult(result), now);
    if (step.kind === "finished") return { sent, end: step.response.kind === "refused" ? step.response.code : "done" };
    submission = step.submission;
  }
  return assert.fail("the client retries too often");
}

const CASES: readonly [title: string, request: Request, results: readonly Result[], end: Result][] = [
  ["a request that no node accepted is retried", FENCE, ["not-connected", "try-again", "done"], "done"],
  ["a refusal is reported at once", EDIT, ["no-quorum"], "no-quorum"],
  ["a missing daemon is reported at once", EDIT, ["not-sent"], "not-connected"],
  ["repeated refusals are reported as a refusal", EDIT, ["try-again", "try-again", "try-again"], "try-again"],
  ["a write survives a restart of the daemon", EDIT, ["no-answer", "not-sent", "done"], "done"],
  ["a lost response is an unknown outcome", EDIT, ["no-answer", "not-sent", "not-sent"], "outcome-unknown"],
  [
    "no-quorum does not resolve an unknown outcome",
    EDIT,
    ["outcome-unknown", "no-quorum", "no-quorum"],
    "outcome-unknown",
  ],
  ["a conflict does not resolve an unknown outcome", EDIT, ["outcome-unknown", "conflict"], "outcome-unknown"],
  [
    "already-exists does not resolve an unknown outcome",
    EDIT,
    ["outcome-unknown", "already-exists"],
    "outcome-unknown",
  ],
  ["an unanswered fence request is not retried", FENCE, ["no-answer"], "outcome-unknown"],
  ["a read has no unknown outcome", READ, ["outcome-unknown", "no-answer"], "not-connected"],
];

for (const [title, request, results, expected] of CASES) {
  test(title, () => {
    const { sent, end } = runAttempts(request, results);
    assert.deepEqual([sent.length, end], [results.length, expected]);
  });
}

test("all attempts have one id, and those after an unknown outcome are marked as retries", () => {
  const attempts = runAttempts(EDIT, ["not-connected", "no-answer", "done"]).sent.map(({ attempt }) => attempt);
  assert.deepEqual(attempts, [{ id: "id" }, { id: "id" }, { id: "id", retrySince: BASE_VERSION }]);
});
