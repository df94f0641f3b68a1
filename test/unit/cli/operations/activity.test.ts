import assert from "node:assert/strict";
import { test } from "node:test";
import { describeActivity } from "../../../../src/cli/operations/activity.js";
import { clusterState, member, NOW, record, running, VIP } from "../../status/cluster-states.js";

test("work in flight is described", () => {
  assert.equal(describeActivity(clusterState()), undefined);
  assert.equal(describeActivity(clusterState({ state: { dc: undefined } })), "the cluster has no DC");
  assert.equal(describeActivity(clusterState({ state: { activity: "transition 7" } })), "transition 7");
  const request = { kind: "move" as const, resource: "vip", from: "lb1" };
  assert.equal(describeActivity(clusterState({ status: { oneShotRequests: [request] } })), "move vip away from lb1");
  const starting = member([record(VIP, "start", { outcome: "pending" })]);
  assert.equal(describeActivity(clusterState({ nodes: { lb2: starting } })), "start of vip on lb2");
  const fencing = {
    id: "1",
    target: "lb3",
    action: "reboot" as const,
    origin: "quorated@lb1",
    delegate: "",
    device: "",
    state: "pending" as const,
    reason: "",
    progress: "",
    time: NOW,
  };
  assert.equal(describeActivity(clusterState({ status: { fencing: [fencing] } })), "reboot of lb3");
});

test("pending operations on a lost node are ignored", () => {
  const lost = { ...member([...running(VIP), record(VIP, "stop", { outcome: "pending" })]), state: "lost" as const };
  assert.equal(describeActivity(clusterState({ nodes: { lb1: lost } })), undefined);
});

test("a node that is not the DC knows that a probe is still due", () => {
  const nodes = { lb2: member([]) };
  const state = clusterState({ nodes, state: { self: "lb2", dc: "lb1" } });
  assert.match(describeActivity(state) ?? "", /^probe of \S+ on lb2$/);
  assert.equal(describeActivity({ ...state, self: "lb1" }), undefined);
});
