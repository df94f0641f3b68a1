// Tags: nightly
/** The simulator is deterministic: a seed gives the same trace on any thread. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { fuzz } from "../../../sim/fuzz/fuzz.js";
import type { FuzzOptions } from "../../../sim/fuzz/options.js";
import { runSeeds } from "../../../sim/fuzz/seed-pool.js";
import { hasStep } from "../../../sim/fuzz/selectors.js";
import { productionCore } from "../../../sim/node-core.js";

const SIMULATION = { nodes: 3 };

describe("one seed", () => {
  it("gives the same trace twice, and another seed gives a different one", () => {
    const options: FuzzOptions = { ...SIMULATION, seed: 42 };
    const trace = fuzz(options, productionCore).trace();
    assert.ok(trace.length > 100);
    assert.deepEqual(fuzz(options, productionCore).trace(), trace);
    assert.notDeepEqual(fuzz({ ...options, seed: 43 }, productionCore).trace(), trace);
  });
});

describe("many seeds", () => {
  it("give the same traces in one thread and in two", async () => {
    const range = { from: 1, count: 6 };
    const singleThreaded = await runSeeds(range, SIMULATION, { workers: 1, core: "production" });
    const multiThreaded = await runSeeds(range, SIMULATION, { workers: 2, core: "production" });
    assert.deepEqual(multiThreaded, singleThreaded);
    assert.equal(new Set(singleThreaded.map(({ digest }) => digest)).size, range.count);
  });

  it("report the lowest failing seed, regardless of which worker finishes first", async () => {
    const range = { from: 1, count: 12, select: hasStep("write") };
    const singleThreaded = await runSeeds(range, SIMULATION, { workers: 1, core: "acknowledge-alone" });
    const multiThreaded = await runSeeds(range, SIMULATION, { workers: 3, core: "acknowledge-alone" });
    assert.deepEqual(multiThreaded, singleThreaded);
    assert.ok(singleThreaded.slice(0, -1).every(({ violatedRule }) => violatedRule === undefined));
    assert.match(singleThreaded.at(-1)?.violatedRule ?? "", /^S2: /);
  });

  it("reject an unknown core", async () => {
    const result = runSeeds({ from: 1, count: 2 }, SIMULATION, { workers: 2, core: "nonsense" });
    await assert.rejects(result, /unknown core nonsense/);
  });
});
