import assert from "node:assert/strict";
import { test } from "node:test";
import { NEW_NODE_STATUS, type NodeStatus } from "../../../../src/core/cib/status.js";
import { holding } from "../../../../src/core/node/availability/duplicate-addresses.js";
import { record, VIP } from "../../status/cluster-states.js";

test("a pair lists the records of a node once for all its addresses", () => {
  let listings = 0;
  const ownKeys = (target: NodeStatus["operations"]) => {
    listings++;
    return Reflect.ownKeys(target);
  };
  const node = { ...NEW_NODE_STATUS, operations: new Proxy({ start: record(VIP, "start") }, { ownKeys }) };
  const answers = [VIP.id, "second", "third"].map((resource) => holding(node, resource));
  assert.deepEqual(answers, ["holds", "no", "no"]);
  assert.equal(listings, 1);
});
