import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import type { SessionServices } from "../../../../src/cli/operations/session-services.js";
import {
  describeActivity,
  describeDueStart,
  waitUntilIdle,
  withTimeout,
} from "../../../../src/cli/operations/wait-idle.js";
import { useVirtualTime } from "../../../virtual-time.js";
import { clusterState, member, NOW, primitive, record, running, VIP } from "../../status/cluster-states.js";

test("a timeout of a month does not expire at once", async () => {
  assert.equal(await withTimeout(delay(20, "done"), 30 * 86_400_000), "done");
});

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

test("a start is due from the last probe until the resource runs", () => {
  const probed = member([record(VIP, "monitor", { rc: 7, expectedRc: 7 })]);
  const state = clusterState({ nodes: { lb1: probed, lb2: probed, lb3: probed } });
  assert.match(describeDueStart(state, ["vip"]) ?? "", /^start of vip on lb\d$/);
  assert.equal(describeDueStart(state, ["other"]), undefined);
  assert.equal(describeDueStart(clusterState(), ["vip"]), undefined);
});

test("the default timeout starts again while a unit is starting", async (context) => {
  const clock = useVirtualTime(context);
  const start = record(primitive("app", "systemd:shop"), "start", { outcome: "pending" });
  async function* states() {
    yield clusterState({ nodes: { lb1: member([start]) } });
    clock.elapsedMs += 200_000;
    yield clusterState({ state: { activity: "transition 7" } });
    clock.elapsedMs += 300_000;
    await new Promise(() => undefined);
  }
  await assert.rejects(waitUntilIdle({ states } as unknown as SessionServices), /timed out after 500s/);
});
