/** Blocked steps and their causes, restart propagation, and leases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import type { LeaseExpiry } from "../../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { schedule } from "../../../../../../src/core/resources/scheduler/schedule.js";
import { converged } from "../run-transitions.js";
import {
  type Cluster,
  cluster,
  fenceDevice,
  group,
  location,
  order,
  primitive,
  toSnapshot,
  waitsFor,
  withAwaited,
  withConfiguration,
  withMeta,
  withOperation,
  withState,
} from "../small-cluster.js";

const NODES = ["n1", "n2", "n3"];
const properties = { "stonith-enabled": "false" };
const a = primitive("a");
const b = primitive("b");
const c = primitive("c");

/** Each step as `stop a`, followed by the kind of its blocker if it has one. */
function plannedSteps(before: Cluster, leases?: LeaseExpiry): string[] {
  const { plan, observation, violations } = runScheduler({ ...toSnapshot(before), leases });
  assert.deepEqual(violations, []);
  return plan.steps
    .flat()
    .map(
      ({ operation, instance, blocked }) =>
        `${operation} ${observation.instances[instance]?.historyId}${blocked ? ` (${blocked.kind})` : ""}`,
    );
}

test("a failed stop of a group member blocks the stops of the earlier members", () => {
  const running = converged(cluster(NODES, { properties: optionsOf(properties), resources: [group("g", [a, b, c])] }));
  const failed = withOperation(withMeta(running, "g", { "target-role": "Stopped" }), "n1", "c", "stop", { rc: 1 });
  assert.deepEqual(plannedSteps(failed), ["stop a (order)", "stop b (order)"]);
});

test("an unmanaged member blocks the stop of its group, except when quorum is lost", () => {
  const running = converged(cluster(NODES, { properties: optionsOf(properties), resources: [group("g", [a, b])] }));
  const withUnmanagedMember = withConfiguration(running, {
    resources: [group("g", [a, { ...b, meta: optionsOf({ "is-managed": "false" }) }])],
  });
  assert.deepEqual(plannedSteps(withMeta(withUnmanagedMember, "g", { "target-role": "Stopped" })), ["stop a (order)"]);
  assert.deepEqual(plannedSteps({ ...withUnmanagedMember, quorate: false }), ["stop a"]);
});

test("without quorum, a stop does not wait for a dependent on a lost node", () => {
  const constraints = [order("a", "b"), location("a", "n1", 10), location("b", "n3", 10)];
  const running = converged(cluster(NODES, { resources: [a, b, fenceDevice()], constraints }));
  assert.deepEqual(plannedSteps({ ...withState(running, "n3", "lost"), quorate: false }), [
    "stop a",
    "stop b (unfenced)",
    "stop fence",
  ]);
});

test("a cycle is distinguished from the resources that only depend on it", () => {
  const constraints = [order("a", "b"), order("b", "a"), order("b", "c")];
  const fresh = cluster(NODES, {
    properties: optionsOf(properties),
    resources: [a, b, c, primitive("d")],
    constraints,
  });
  assert.deepEqual(plannedSteps(fresh), ["start a (cycle)", "start b (cycle)", "start c (order)", "start d"]);
});

test("a resource is not started while it may be running on a node whose daemon is restarting", () => {
  assert.deepEqual(
    plannedSteps(withAwaited(cluster(NODES, { properties: optionsOf(properties), resources: [a] }), "n3")),
    ["start a (unreachable)"],
  );
});

test("a live migration does not restart dependents, but a move does", () => {
  const running = converged(cluster(NODES, { properties: optionsOf(properties), resources: [a, b] }));
  const banned = withConfiguration(running, { constraints: [order("a", "b"), location("a", "n1", -INFINITY)] });
  assert.deepEqual(plannedSteps(banned), ["stop a", "start a", "stop b", "start b"]);
  assert.deepEqual(plannedSteps(withMeta(banned, "a", { "allow-migrate": "true" })), [
    "migrate_to a",
    "migrate_from a",
    "stop a",
  ]);
});

const vip = primitive("vip", {
  agent: { class: "ocf", provider: "quorate", type: "vip" },
  meta: optionsOf({ requires: "lease", "allow-migrate": "false" }),
});

test("without fencing, a leased address waits until the lease has expired", () => {
  const lost = withState(
    converged(cluster(NODES, { properties: optionsOf(properties), resources: [vip] })),
    "n1",
    "lost",
  );
  assert.deepEqual(plannedSteps(lost, "running"), ["start vip (lease)"]);
  assert.deepEqual(plannedSteps(lost, "over"), ["start vip"]);
  const failedProbe = withOperation(lost, "n2", "vip", "monitor", { rc: 1, expectedRc: 7 });
  assert.deepEqual(plannedSteps(failedProbe, "running"), ["stop vip", "start vip (lease)"]);
});

test("after its lease has expired, an address no longer waits for fencing, but the rest of its group does", () => {
  const constraints = [location("g", "n3", 20), location("g", "n2", 10)];
  const running = converged(cluster(NODES, { resources: [fenceDevice(), group("g", [vip, a])], constraints }));
  const waitsForFencing = (leases: LeaseExpiry, id: string) =>
    waitsFor(schedule({ ...toSnapshot(withState(running, "n3", "lost")), leases }), `start ${id} on n2`, "fence n3");
  assert.deepEqual(
    [waitsForFencing("running", "vip"), waitsForFencing("over", "vip"), waitsForFencing("over", "a")],
    [true, false, true],
  );
});
