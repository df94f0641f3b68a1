import assert from "node:assert/strict";
import { test } from "node:test";
import { applyReload, isReload } from "../../../../../src/core/cib/operations/reload-digests.js";
import { type OperationRecord, operationKey } from "../../../../../src/core/cib/status.js";

function record(operation: string, callId: number, overrides: Partial<OperationRecord> = {}): OperationRecord {
  return {
    resource: "web",
    agent: { class: "ocf", provider: "test", type: "Reloadable" },
    operation,
    interval: 0,
    callId,
    outcome: "complete",
    rc: 0,
    expectedRc: 0,
    exitReason: "",
    lastRcChange: 0,
    execMs: 0,
    queueMs: 0,
    digest: "old",
    ...overrides,
  };
}

function byKey(...records: readonly OperationRecord[]) {
  return Object.fromEntries(
    records.map((entry) => [operationKey(entry.resource, entry.operation, entry.interval), entry]),
  );
}

const RELOAD = record("reload-agent", 9, { digest: "new", restartDigest: "r", restartNames: ["file"] });
const NEW_DIGESTS = { digest: "new", restartDigest: "r", restartNames: ["file"] };

test("a reload updates the digests of the start record, but not its call id", () => {
  const before = byKey(record("monitor", 1, { rc: 7 }), record("start", 2), record("promote", 3), record("stop", 0));
  assert.deepEqual(applyReload(before, RELOAD), {
    ...before,
    web_start_0: record("start", 2, NEW_DIGESTS),
    web_monitor_0: record("monitor", 1, { rc: 7, digest: "" }),
    web_promote_0: record("promote", 3, { digest: "" }),
  });
});

test("a reload updates the probe record if there is no start record", () => {
  assert.deepEqual(applyReload(byKey(record("monitor", 1)), RELOAD), byKey(record("monitor", 1, NEW_DIGESTS)));
});

test("the restart digest is removed if the reload has none", () => {
  const before = byKey(record("start", 2, { restartDigest: "r", restartNames: ["file"] }));
  const { web_start_0: start } = applyReload(before, record("reload-agent", 9, { digest: "new" }));
  assert.equal(start?.restartDigest, undefined);
  assert.equal(start?.digest, "new");
});

test("isReload accepts only a successful reload-agent", () => {
  const outcomes = [RELOAD, { ...RELOAD, rc: 1 }, { ...RELOAD, outcome: "timed-out" as const }, record("start", 1)];
  assert.deepEqual(outcomes.map(isReload), [true, false, false, false]);
});
