/** Fixed simulator seeds. Each cluster shape has a file of its own, because the runner's timeout is per file. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FuzzOptions } from "../../../../src/sim/fuzz/cluster.js";
import { fuzz } from "../../../../src/sim/fuzz/fuzz.js";
import { productionCore } from "../../../../src/sim/node-core.js";

/** `flags` are the same options as flags of `npm run sim`. */
export function testSeeds(seeds: number, options: Omit<FuzzOptions, "seed" | "minutes">, flags: string): void {
  test(`${seeds} seeds with ${flags} violate no invariant`, () => {
    for (let seed = 1; seed <= seeds; seed++) {
      const { violation } = fuzz({ ...options, seed, minutes: 2 }, productionCore);
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} ${flags} --minutes 2`);
    }
  });
}
