import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type PlannedFault, planFaults } from "../../../../src/sim/faults/plan.js";
import { shrink } from "../../../../src/sim/faults/shrink.js";

const OPTIONS = {
  seed: 7,
  nodes: ["n1", "n2", "n3"],
  tokenMs: 1000,
  duration: 300_000,
  resources: ["db"],
  links: 2,
  diskLoss: true,
  witness: true,
  devices: ["stonith-device"],
};

describe("a fault plan", () => {
  it("depends only on the seed", () => {
    assert.deepEqual(planFaults(OPTIONS), planFaults(OPTIONS));
    assert.notDeepEqual(planFaults(OPTIONS), planFaults({ ...OPTIONS, seed: 8 }));
  });

  it("begins after the cluster has formed and ends in time", () => {
    const plan = planFaults(OPTIONS);
    assert.ok(plan.length > 20);
    assert.ok(plan.every(({ at }) => at >= 5000 && at < OPTIONS.duration));
  });
});

describe("shrinking", () => {
  const plan = planFaults(OPTIONS);
  const failsWithFaults =
    (...numbers: readonly number[]) =>
    (remaining: readonly PlannedFault[]) =>
      numbers.every((number) => remaining.some((fault) => fault.number === number)) ? "S1" : undefined;

  it("keeps only the faults that cause the violation", () => {
    const remaining = shrink(plan, failsWithFaults(3, 17), "S1", 1000);
    assert.deepEqual(
      remaining.map((fault) => fault.number),
      [3, 17],
    );
  });

  it("does not accept a violation of another invariant", () => {
    const findViolatedRule = (remaining: readonly PlannedFault[]) => (remaining.length === plan.length ? "S1" : "S2");
    assert.deepEqual(shrink(plan, findViolatedRule, "S1", 1000), plan);
  });

  it("stops at the maximum number of runs", () => {
    let runs = 0;
    const findViolatedRule = (remaining: readonly PlannedFault[]) => {
      runs++;
      return failsWithFaults(3, 17)(remaining);
    };
    shrink(plan, findViolatedRule, "S1", 5);
    assert.equal(runs, 5);
  });
});
