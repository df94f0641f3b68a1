// Tags: full, long
/** Faults that the product once had, in the scenarios to which the fuzzer shrank them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runTestCase } from "../../../../sim/fuzz/fuzz.js";
import { findCore } from "../../../../sim/fuzz/mutants.js";
import type { TestCase } from "../../../../sim/fuzz/test-case.js";

const CASES: Readonly<Record<string, Omit<TestCase, "cluster">>> = {
  "trust-clean-exit": {
    configuration: ["primitive power stonith:fence_sim", "primitive db ocf:test:Dummy", "location home db 10: n1"],
    steps: [
      { at: 1000, text: "crm configure property maintenance-mode=true" },
      { at: 1300, text: "fault clean-stop node=n1" },
      { at: 1600, text: "crm configure property maintenance-mode=false" },
      { at: 4000, text: "check convergence" },
    ],
  },
  "end-lease-uncommitted": {
    configuration: ["primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease"],
    steps: [
      { at: 1000, text: 'fault partition groups=[["n1"]]' },
      { at: 1000, text: "crm resource meta vip set requires fencing via=n1" },
      { at: 4000, text: "holders vip" },
    ],
  },
};

for (const [mutant, parts] of Object.entries(CASES)) {
  test(`S1 catches the mutant ${mutant}, but not the production core`, () => {
    const run = (core: string) => runTestCase({ cluster: "cluster n1 n2 n3", ...parts }, findCore(core)).violation;
    assert.equal(run(mutant)?.rule, "S1: active on two nodes");
    assert.equal(run("production"), undefined);
  });
}
