/** A mutant is a copy of the core with a deliberate bug. Each must violate the invariant that it targets. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { MUTANTS } from "../../../src/sim/fuzz/mutants.js";
import { testMutant } from "../../../src/sim/fuzz/mutation-testing.js";
import { readConfiguration } from "../../../src/sim/scenario/configuration-text.js";
import { runScenario } from "../../../src/sim/scenario/run.js";

/** `npm run sim -- --mutants` allows up to 200 seeds per mutant. */
const SEEDS = 20;

describe("the invariants catch a mutant", () => {
  for (const mutant of MUTANTS.filter(({ options }) => !options?.sites)) {
    it(`that ${mutant.defect}`, async () => {
      const caught = await testMutant(mutant, { nodes: 3, minutes: 2 }, SEEDS, 1);
      assert.ok(caught, `${mutant.name} is not caught within ${SEEDS} seeds`);
    });
  }
});

// A seed with several sites takes seconds, so these mutants run against scenarios.
describe("a scenario with two sites catches a mutant", () => {
  const folder = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario", "sites");
  for (const { defect, core } of MUTANTS.filter(({ options }) => options?.sites)) {
    it(`that ${defect}`, () => {
      assert.throws(() => {
        for (const file of ["old-snapshot.scn", "partition.scn"])
          runScenario(readFileSync(join(folder, file), "utf8"), core, readConfiguration);
      }, /S10: active at two sites/);
    });
  }
});

it("each invariant has a mutant", () => {
  assert.deepEqual([...new Set(MUTANTS.map(({ invariant }) => invariant))].sort(), [
    "S1",
    "S10",
    "S2",
    "S3",
    "S4",
    "S5",
  ]);
});
