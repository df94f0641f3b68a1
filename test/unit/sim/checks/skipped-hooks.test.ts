import assert from "node:assert/strict";
import { test } from "node:test";
import { checkingSkippedHooks } from "../../../../sim/checks/skipped-hooks.js";
import { runTestCase } from "../../../../sim/fuzz/fuzz.js";
import { type NodeCore, productionCore } from "../../../../sim/node-core.js";
import type { NodeState } from "../../../../src/core/node/node.js";

const IDLE_CLUSTER = {
  cluster: "cluster a b c watchdog=6s",
  configuration: [
    "property stonith-watchdog-timeout=12s",
    "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease op monitor interval=10s",
  ],
  steps: [{ at: 30_000, text: "run until=idle" }],
};

test("a node that renews a lease and feeds a watchdog is at rest in most steps, and skips no work", () => {
  const counts = { steps: 0, atRest: 0, renewalsAtRest: 0 };
  const counting: NodeCore<NodeState> = {
    ...checkingSkippedHooks(productionCore),
    step(before, input, now) {
      const step = checkingSkippedHooks(productionCore).step(before, input, now);
      counts.steps++;
      if (before.rest && step.state.rest?.endsAt === before.rest.endsAt) {
        counts.atRest++;
        if (step.effects.some(({ kind }) => kind === "lease")) counts.renewalsAtRest++;
      }
      return step;
    },
  };
  assert.equal(runTestCase(IDLE_CLUSTER, counting).violation, undefined);
  assert.ok(counts.atRest > 0.75 * counts.steps && counts.renewalsAtRest > 20, JSON.stringify(counts));
});

test("a subsystem that needs to poll, but is skipped, is noticed", () => {
  const skippingAll: NodeCore<NodeState> = {
    ...productionCore,
    step: ({ rest, ...state }, input, now) =>
      productionCore.step({ ...state, rest: rest && { ...rest, skipped: ~0 } }, input, now),
  };
  const { violation } = runTestCase(IDLE_CLUSTER, checkingSkippedHooks(skippingAll));
  assert.match(violation?.rule ?? "", /^a skipped hook had something to do/);
});
