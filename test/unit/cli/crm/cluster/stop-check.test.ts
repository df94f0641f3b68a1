import assert from "node:assert/strict";
import { test } from "node:test";
import { describeUnmanagedResources } from "../../../../../src/cli/crm/cluster/stop-check.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { CONFIGURATION, clusterState } from "../../../status/cluster-states.js";

test("a stop warns only of the unmanaged resources on this node", () => {
  assert.equal(describeUnmanagedResources(clusterState()), undefined);
  const configuration = { ...CONFIGURATION, properties: optionsOf({ "maintenance-mode": "true" }) };
  const state = { ...clusterState({ configuration }), self: "lb1" };
  assert.match(describeUnmanagedResources(state) ?? "", /keep running on lb1: vip, haproxy, api:0\. Start this node/);
});
