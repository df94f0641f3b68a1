/** A fixed set of simulator seeds violates no invariant. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { FuzzOptions } from "../../../src/sim/fuzz/cluster.js";
import { fuzz } from "../../../src/sim/fuzz/fuzz.js";
import { productionCore } from "../../../src/sim/node-core.js";

const WITNESS = "witness=198.18.9.9,witness_algorithm=ffsplit";

/** Each run has the options of the fuzzer, and the same as flags of `npm run sim`. */
const RUNS: readonly { seeds: number; options: Omit<FuzzOptions, "seed" | "minutes">; flags: string }[] = [
  { seeds: 25, options: { nodes: 2 }, flags: "--nodes 2" },
  { seeds: 25, options: { nodes: 3 }, flags: "--nodes 3" },
  { seeds: 10, options: { nodes: 4 }, flags: "--nodes 4" },
  { seeds: 10, options: { nodes: 5 }, flags: "--nodes 5" },
  { seeds: 10, options: { nodes: 3, leased: true }, flags: "--nodes 3 --leased" },
  { seeds: 10, options: { nodes: 2, leased: true, quorum: WITNESS }, flags: "--nodes 2 --leased --witness ffsplit" },
];

describe("seeds", () => {
  for (const { seeds, options, flags } of RUNS) {
    it(`${seeds} seeds with ${flags} violate no invariant`, () => {
      for (let seed = 1; seed <= seeds; seed++) {
        const { violation } = fuzz({ ...options, seed, minutes: 2 }, productionCore);
        assert.equal(violation, undefined, `npm run sim -- --seed ${seed} ${flags} --minutes 2`);
      }
    });
  }
});
