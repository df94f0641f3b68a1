// Tags: nightly, long
/** A mutant is a copy of the core with a deliberate bug. Each must violate the invariant that it targets. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { MUTANTS } from "../../../sim/fuzz/mutants.js";
import { testMutant } from "../../../sim/fuzz/mutation-testing.js";

/** The search ends with the first seed that exposes the mutant, which usually is among the first ten. */
const SEEDS = 100;

describe("the invariants catch a mutant", () => {
  for (const mutant of MUTANTS) {
    it(`that ${mutant.defect}`, async () => {
      const caught = await testMutant(mutant, {}, SEEDS, 1);
      assert.ok(caught, `${mutant.name} is not caught within ${SEEDS} seeds`);
    });
  }
});

it("each invariant has a mutant", () => {
  assert.deepEqual([...new Set(MUTANTS.map(({ invariant }) => invariant))].sort(), [
    "S1",
    "S10",
    "S11",
    "S12",
    "S13",
    "S2",
    "S3",
    "S4",
    "S5",
    "S9",
  ]);
});
