import assert from "node:assert/strict";
import { test } from "node:test";
import { TEST_TOPIC, VERDICT_TOPIC } from "../../../../src/core/alerts/alert-runs.js";
import {
  type AlertResult,
  applyAlertResult,
  currentAlertFailures,
  SKIPPED_TOPIC,
} from "../../../../src/core/alerts/failures.js";
import type { Alert } from "../../../../src/core/cib/configuration.js";

const recipients = ["a", "b"].map((value) => ({ value, attributes: {}, meta: {} }));
const PAGER: Alert = { id: "pager", path: "/srv/page", attributes: {}, meta: {}, recipients };
const SENT = { alert: "pager", recipient: "a", topic: "node lost" };
const FAILED = { ...SENT, error: "no route" };
const FAILURES = [{ alert: "pager", reason: "no route" }];

const healthAfter = (...results: AlertResult[]) => results.reduce(applyAlertResult, {});

test("a failure ends with a success for the same recipient and topic, or in a test", () => {
  const after = (result: AlertResult) => currentAlertFailures([PAGER], healthAfter(FAILED, result), FAILURES);
  assert.deepEqual(after({ ...SENT, topic: "ignored" }), FAILURES);
  assert.deepEqual(after({ ...SENT, recipient: "b" }), FAILURES);
  assert.deepEqual(after(SENT), []);
  assert.deepEqual(after({ ...SENT, topic: TEST_TOPIC }), []);
});

test("a skipped message is reported until a test succeeds", () => {
  const verdict = { ...SENT, topic: VERDICT_TOPIC };
  const results = [{ ...SENT, topic: SKIPPED_TOPIC, error: "554" }, { ...verdict, error: "no route" }, verdict];
  const after = (...each: AlertResult[]) => currentAlertFailures([PAGER], healthAfter(...each), []);
  assert.deepEqual(after(...results.slice(0, 2)), FAILURES);
  assert.deepEqual(after(...results), [{ alert: "pager", reason: "554", hasSkipped: true }]);
  assert.deepEqual(after(...results, { ...SENT, topic: TEST_TOPIC }), []);
});

test("a failure outlasts the daemon, but not its alert or recipient", () => {
  assert.deepEqual(currentAlertFailures([PAGER], {}, FAILURES), FAILURES);
  for (const alerts of [
    [],
    [{ ...PAGER, meta: { enabled: "false" } }],
    [{ ...PAGER, recipients: recipients.slice(1) }],
  ])
    assert.deepEqual(currentAlertFailures(alerts, healthAfter(FAILED), FAILURES), []);
});
