import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation } from "../../../../unit/core/cluster/witness/etcd-simulation.js";

const SEEDS = 20;
const FAULTS_PER_SEED = 60;

test("disjoint views never have the votes at once, and the holder waits for every acknowledged claim", () => {
  let grants = 0;
  let takeovers = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const simulation = new Simulation(seed);
    for (let fault = 0; fault < FAULTS_PER_SEED; fault++) {
      simulation.injectFault();
      simulation.run(simulation.random.pick([100, 1500, 1500, 6000]) * simulation.random.next());
    }
    grants += simulation.viewsWithVotes.size;
    takeovers += simulation.viewsPastClaims.size;
  }
  assert.ok(grants > SEEDS && takeovers > SEEDS, `only ${grants} grants and ${takeovers} takeovers`);
});
