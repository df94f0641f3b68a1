/** A fixed set of simulator seeds violates no invariant. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { fuzz } from "../../../src/sim/fuzz/fuzz.js";
import { productionCore } from "../../../src/sim/node-core.js";

describe("seeds", () => {
  const runs: readonly (readonly [nodes: number, seeds: number])[] = [
    [2, 25],
    [3, 25],
    [4, 10],
    [5, 10],
  ];
  for (const [nodes, seeds] of runs) {
    it(`${seeds} seeds of ${nodes} nodes violate no invariant`, () => {
      for (let seed = 1; seed <= seeds; seed++) {
        const { violation } = fuzz({ seed, nodes, minutes: 2 }, productionCore);
        assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --nodes ${nodes} --minutes 2`);
      }
    });
  }
});
