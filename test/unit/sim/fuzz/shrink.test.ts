// Tags: full
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { shrinkList, shrinkTestCase } from "../../../../sim/fuzz/shrink.js";
import { formatTestCase, type TestCase } from "../../../../sim/fuzz/test-case.js";

const LARGE: TestCase = {
  cluster: "cluster n1 n2 n3 n4 seed=7 token=500ms wait_for_all links=2",
  configuration: [
    "property no-quorum-policy=freeze stonith-timeout=10s",
    "primitive db ocf:test:Dummy meta priority=1 op monitor interval=5s",
    "primitive web ocf:test:Dummy",
  ],
  steps: [
    { at: 4000, text: "crm node standby n1" },
    { at: 5000, text: "fault frozen node=n2" },
    { at: 9000, text: "crm resource stop web" },
    { at: 12_000, text: "check convergence" },
  ],
};

describe("shrinking", () => {
  it("keeps only the items that cause the failure", () => {
    const items = Array.from({ length: 30 }, (_, index) => index);
    assert.deepEqual(
      shrinkList(items, (rest) => rest.includes(3) && rest.includes(17)),
      [3, 17],
    );
  });

  it("removes steps, lines, options, nodes and waiting time, but no monitor", () => {
    const fails = (candidate: TestCase) => /n2 .*freeze.*primitive db.*fault frozen/s.test(formatTestCase(candidate));
    assert.deepEqual(shrinkTestCase(LARGE, fails, 1000), {
      cluster: "cluster n1 n2 seed=7",
      configuration: ["property no-quorum-policy=freeze", "primitive db ocf:test:Dummy op monitor interval=5s"],
      steps: [
        { at: 0, text: "fault frozen node=n2" },
        { at: 0, text: "check convergence" },
      ],
    });
  });

  it("stops at the maximum number of runs", () => {
    let runs = 0;
    shrinkTestCase(LARGE, () => ++runs > 0, 5);
    assert.equal(runs, 5);
  });
});
