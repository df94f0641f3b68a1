import assert from "node:assert/strict";
import { test } from "node:test";
import { runTestCase } from "../../../../sim/fuzz/fuzz.js";
import { productionCore } from "../../../../sim/node-core.js";

function checkWith(seed: number, ...lines: readonly string[]) {
  const configuration = [
    "primitive power stonith:fence_sim",
    "primitive db ocf:test:Checked op monitor interval=5s",
    ...lines,
  ];
  const steps = [{ at: 0, text: "check service-recovery" }];
  return runTestCase({ cluster: `cluster a b c seed=${seed}`, configuration, steps }, productionCore).violation;
}

test("services run again after their agents have failed on every node", () => {
  for (const seed of [1, 2, 3]) assert.equal(checkWith(seed), undefined);
});

test("the check fails with Pacemaker's behavior", () => {
  assert.match(checkWith(2, "property failure-retry-max-delay=0")?.message ?? "", /a service stayed down/);
});

test("the check notices the promotion of a banned replica", () => {
  const primitive =
    "primitive kv ocf:test:Stateful op monitor interval=4s role=Promoted op monitor interval=5s role=Unpromoted";
  const check = (meta: string) => checkWith(239596711, primitive, `clone kvs kv meta promotable=true ${meta}`);
  assert.equal(check(""), undefined);
  assert.match(check("failure-retry-promote=true")?.message ?? "", /a banned replica was promoted/);
});
