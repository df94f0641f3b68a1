import assert from "node:assert/strict";
import { test } from "node:test";
import { fuzzLiveness } from "../../../../src/sim/fuzz/fuzz.js";
import { productionCore } from "../../../../src/sim/node-core.js";

test("a node that is fenced for an MTU black hole that only it detected is not readmitted", () => {
  const { violation } = fuzzLiveness({ seed: 1170623664, nodes: 5, minutes: 2 }, productionCore);
  assert.equal(violation, undefined);
});
