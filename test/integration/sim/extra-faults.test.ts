/** Scenarios with extra faults. To search for new bugs, run `npm run sim -- test/scenario --extra-faults 100`. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { coreNamed } from "../../../src/sim/fuzz/mutants.js";
import { productionCore } from "../../../src/sim/node-core.js";
import { disturbing } from "../../../src/sim/scenario/extra-faults.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");
const SEEDS = [1, 2, 3];
/** Regression seeds, which once violated an invariant. */
const FOUND: Readonly<Record<string, readonly number[]>> = {
  "migration/arrives-late.scn": [36, 196],
  "migration/source-leaves.scn": [95],
  "migration/source-stays.scn": [161],
};

function story(file: string): string {
  return readFileSync(join(FOLDER, file), "utf8");
}

for (const file of readdirSync(join(FOLDER, "migration")).map((name) => `migration/${name}`)) {
  test(`${file}: extra faults violate no invariant`, () => {
    const disturb = disturbing(story(file), productionCore);
    for (const seed of [...SEEDS, ...(FOUND[file] ?? [])]) {
      assert.equal(disturb(seed).violation, undefined, `seed ${seed}`);
    }
  });
}

test("the same seed injects the same extra faults", () => {
  const [first, second] = [1, 2].map(() => disturbing(story("migration/basic.scn"), productionCore)(7));
  assert.deepEqual(first?.faults, second?.faults);
  assert.deepEqual(first?.trace(), second?.trace());
});

test("a broken core is caught", () => {
  const disturb = disturbing(story("resources/on-fail.scn"), coreNamed("recover-before-fencing"));
  const seeds = Array.from({ length: 30 }, (_, index) => index + 1);
  assert.ok(seeds.some((seed) => disturb(seed).violation?.rule.startsWith("S1")));
});
