/** The warnings about leases that keep lapsing name the part that is slow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { mapValues } from "../../../../src/core/model/records.js";
import { startCluster } from "./simulated-status.js";

const CONFIGURATION = ["primitive vip ocf:quorate:vip params ip=198.18.0.100", "location first vip 100: a"];

/** Returns the status after three faults, while a holds the address and b is the only standby. */
function afterFaults(fault: string): string {
  const { after } = startCluster(CONFIGURATION, "a b c");
  after("3s", "crash c");
  after("1850ms", fault);
  after("1850ms", fault);
  return after("1850ms", fault);
}

test("the only standby is named if it pauses", () => {
  const text = afterFaults("fault frozen node=b for=720ms");
  assert.match(text, /slow node: b \(.* it confirmed their leases too late/);
  assert.doesNotMatch(text, /slow node: a|slow link/);
});

test("neither node is called slow if the link between them loses packets", () => {
  const text = afterFaults("fault lossy-node node=b loss=1 for=550ms");
  assert.match(text, /slow link: a to b/);
  assert.doesNotMatch(text, /slow node/);
});

test("a late witness is named", () => {
  const { state, describe } = startCluster(CONFIGURATION, "a b witness=198.18.9.9");
  const { status } = state();
  const conditions = { ...NO_CONDITIONS, lateVoters: { nodes: [], hasWitness: true } };
  const nodes = mapValues(status.nodes, (node, name) => (name === "a" ? { ...node, conditions } : node));
  const text = describe({ ...state(), status: { ...status, nodes } });
  assert.match(text, /slow witness/);
  assert.doesNotMatch(text, /slow node/);
});
