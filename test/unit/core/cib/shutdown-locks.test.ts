import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { lockAttribute } from "../../../../src/core/cib/shutdown-locks.js";
import type { NodeState } from "../../../../src/core/cib/status.js";
import { checkedView } from "../../../../src/core/resources/scheduler/checked-view.js";
import { instanceFlags, instanceViews } from "../../../../src/core/resources/scheduler/current.js";
import { CONFIGURATION, member } from "../../status/cluster-states.js";

function flagsOfVip(state: NodeState): readonly string[] {
  const view = checkedView({
    configuration: { ...CONFIGURATION, properties: optionsOf({ "shutdown-lock": "true" }) },
    status: {
      nodes: { lb1: member([], { state, attributes: { [lockAttribute("vip")]: "1000" } }), lb2: member([]) },
      fencing: [],
      oneShotRequests: [],
    },
    nodeIds: { lb1: 1, lb2: 2 },
    quorate: true,
    now: 2_000_000,
  });
  const vip = view.resources.flatMap(instanceViews).find(({ id }) => id === "vip");
  assert.ok(vip);
  return instanceFlags(vip, undefined);
}

test("the status shows the lock of a node that has left, but a node that was lost holds none", () => {
  assert.deepEqual(flagsOfVip("left"), ["LOCKED to lb1"]);
  assert.deepEqual(flagsOfVip("lost"), []);
});
