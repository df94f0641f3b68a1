/** The screens offer only the commands that `crm` would accept, and say what the loss of a node would do. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { nodeActions, resourceActions } from "../../../src/status/actions.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { describeNodeLoss } from "../../../src/status/overview/node-loss.js";
import { checkedServices, isolated } from "./checked-services.js";
import { CONFIGURATION, clusterState, NOW } from "./cluster-states.js";

function offered(state: ClusterState, resource: string): string[] {
  const model = buildStatusModel(state, NOW);
  return [...resourceActions(resource, model), ...nodeActions("lb3", model)]
    .map(({ args }) => args.join(" "))
    .filter((command) => /move|fence|restart|standby/.test(command));
}

test("no move to a node that fails the check is offered, and no fencing without a device", () => {
  assert.deepEqual(offered(checkedServices(["api"], { lb3: ["api"] }), "api"), [
    "resource restart api",
    "resource move api lb2",
    "node standby lb3",
  ]);
});

test("maintenance and the lack of quorum rule out the commands that the DC would refuse", () => {
  assert.ok(offered(clusterState(), "g-web").includes("node fence lb3"));
  const configuration = { ...CONFIGURATION, properties: optionsOf({ "maintenance-mode": "true" }) };
  assert.deepEqual(offered(clusterState({ configuration }), "g-web"), ["node standby lb3"]);
  assert.deepEqual(offered(isolated(clusterState()), "g-web"), []);
});

test("the loss of a holder interrupts its services, and that of a standby does not", () => {
  const model = buildStatusModel(checkedServices(["api"]), NOW);
  assert.match(describeNodeLoss("lb1", model)[0]?.text ?? "", /^api: is interrupted until the takeover, and moves to/);
  assert.deepEqual(describeNodeLoss("lb3", model), []);
});
