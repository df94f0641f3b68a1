// Tags: computation
/** The plan and the status give a proxy's own limit if it ends a drain early. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { predictImpact } from "../../../../src/core/change/predict.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { OperationRecord } from "../../../../src/core/cib/status.js";
import { stopLimitAttribute } from "../../../../src/core/handover/stop-limit.js";
import { listDrains } from "../../../../src/status/resources/drains.js";
import {
  CONFIGURATION,
  clusterState,
  HAPROXY,
  member,
  NOW,
  primitive,
  record,
  running,
  stopped,
  WEB,
} from "../../status/cluster-states.js";

const VIP = primitive("vip", "ocf:quorate:vip", { params: optionsOf({ ip: "198.18.0.100" }) });
const configuration = { ...CONFIGURATION, resources: [{ ...WEB, members: [VIP, HAPROXY] }] };

function stateWith(limitMs: number, records: readonly OperationRecord[], attributes = {}) {
  const lb1 = member(records, { attributes: { ...attributes, ...stopLimitAttribute("haproxy", limitMs) } });
  const standby = member(stopped(VIP, HAPROXY));
  return clusterState({ configuration, nodes: { lb1, lb2: standby, lb3: standby } });
}

test("a plan names the proxy's limit only if it is shorter than the drain", () => {
  const limitsIn = (limitMs: number) =>
    predictImpact(stateWith(limitMs, running(VIP, HAPROXY)), [{ kind: "stop-nodes", nodes: ["lb1"] }], [], NOW).flatMap(
      (each) => (each.kind === "move" && each.resource === "vip" ? [each.stopLimit] : []),
    );
  assert.deepEqual(limitsIn(10_000), [{ proxy: "haproxy", directive: "hard-stop-after", limitMs: 10_000 }]);
  assert.deepEqual(limitsIn(3_600_000), [undefined]);
});

test("the limit shortens a drain only while the proxy of that address stops", () => {
  const drains = ["other", "vip"].flatMap((id) => [
    [`held-connections.${id}`, "1"],
    [`drain-deadline.${id}`, String(NOW / 1000 + 300)],
  ]);
  const remainingMs = (records: readonly OperationRecord[]) =>
    listDrains(stateWith(10_000, records, Object.fromEntries(drains))).map(({ deadline }) => deadline - NOW);
  assert.deepEqual(remainingMs(running(HAPROXY)), [300_000, 300_000]);
  assert.deepEqual(
    remainingMs([record(HAPROXY, "stop", { outcome: "pending", lastRcChange: NOW })]),
    [300_000, 10_000],
  );
});
