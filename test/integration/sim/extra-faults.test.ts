// Tags: nightly
/**
 * Runs scenarios with additional random faults. To search for new bugs, run `npm run sim -- test/scenario
 * --extra-faults 100`.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { findCore } from "../../../sim/fuzz/mutants.js";
import { productionCore } from "../../../sim/node-core.js";
import { withExtraFaults } from "../../../sim/scenario/extra-faults.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");
const SEEDS = [1, 2, 3];
/** Regression seeds, which once violated an invariant. */
const REGRESSION_SEEDS: Readonly<Record<string, readonly number[]>> = {
  "migration/arrives-late.scn": [36, 196],
  "migration/source-leaves.scn": [95],
  "migration/source-stays.scn": [161],
};

function readScenario(file: string): string {
  return readFileSync(join(FOLDER, file), "utf8");
}

for (const file of readdirSync(join(FOLDER, "migration")).map((name) => `migration/${name}`)) {
  test(`${file}: extra faults violate no invariant`, () => {
    const run = withExtraFaults(readScenario(file), productionCore);
    for (const seed of [...SEEDS, ...(REGRESSION_SEEDS[file] ?? [])]) {
      assert.equal(run(seed).violation, undefined, `seed ${seed}`);
    }
  });
}

test("the same seed injects the same extra faults", () => {
  const [first, second] = [1, 2].map(() => withExtraFaults(readScenario("migration/basic.scn"), productionCore)(7));
  assert.deepEqual(first?.faults, second?.faults);
  assert.deepEqual(first?.trace(), second?.trace());
});

test("extra faults expose a mutant that recovers resources before fencing", () => {
  const run = withExtraFaults(readScenario("resources/on-fail.scn"), findCore("recover-before-fencing"));
  const seeds = Array.from({ length: 30 }, (_, index) => index + 1);
  assert.ok(seeds.some((seed) => run(seed).violation?.rule.startsWith("S1")));
});
