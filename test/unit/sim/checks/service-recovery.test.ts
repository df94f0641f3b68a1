import assert from "node:assert/strict";
import { test } from "node:test";
import { withRetries } from "../../../../src/sim/checks/service-recovery.js";
import { fuzzServiceRecovery } from "../../../../src/sim/fuzz/fuzz.js";
import { productionCore } from "../../../../src/sim/node-core.js";

const options = (seed: number) => ({ seed, nodes: 3, minutes: 1, tokenMs: 1000, links: 1 });

test("services run again after their agents have failed on every node", () => {
  for (const seed of [1, 2, 3, 4])
    assert.equal(fuzzServiceRecovery(options(seed), productionCore).violation, undefined);
});

test("the check fails with Pacemaker's behavior", () => {
  const { violation } = fuzzServiceRecovery(options(1), productionCore, (configuration) => ({
    ...withRetries(configuration),
    properties: configuration.properties,
  }));
  assert.match(violation?.message ?? "", /a service stayed down/);
});
