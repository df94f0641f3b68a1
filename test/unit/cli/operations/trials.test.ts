import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { runTrials } from "../../../../src/cli/operations/changes/trials.js";
import type { SessionServices } from "../../../../src/cli/operations/session-services.js";
import type { Trial } from "../../../../src/core/change/trials.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { VIP } from "../../status/cluster-states.js";

const TRIALS_PER_NODE = 20;

function trialsOn(node: string): Trial[] {
  return Array.from({ length: TRIALS_PER_NODE }, (_, index) => {
    const resource = `vip${index}`;
    const operation = { resource, agent: VIP.agent, operation: "ready", interval: 0, timeoutMs: 1000, params: {} };
    return { kind: "readiness", resource, node, operation, proposal: {} };
  });
}

for (const [nodes, expectedPeak] of [
  [1, 16],
  [2, 32],
  [16, 48],
] as const) {
  test(`${nodes} nodes run ${expectedPeak} trials at once, and a slow trial delays no other`, async () => {
    const trials = Array.from({ length: nodes }, (_, index) => trialsOn(`lb${index}`)).flat();
    const finished: string[] = [];
    let started = 0;
    let peak = 0;
    const runForcedOperation: SessionServices["runForcedOperation"] = async ({ operation: { resource } }) => {
      peak = Math.max(peak, ++started - finished.length);
      for (let turns = resource === "vip0" ? TRIALS_PER_NODE : 1; turns > 0; turns--) await nextTurn();
      finished.push(resource);
      return { kind: "operation", timedOut: false, rc: OcfRc.error, reason: resource };
    };
    const steps: (string | undefined)[] = [];
    const terminal = { progress: { describe: (step: string | undefined): void => void steps.push(step) } };
    const results = await runTrials({ runForcedOperation, terminal } as SessionServices, trials);
    assert.deepEqual([steps[0], steps.at(-1)], ["trying vip0 on lb0", undefined]);
    assert.deepEqual(
      results,
      trials.map((each) => ({ ...each, outcome: "failed", reason: each.resource })),
    );
    assert.equal(peak, expectedPeak);
    assert.equal(finished.at(-1), "vip0");
  });
}
