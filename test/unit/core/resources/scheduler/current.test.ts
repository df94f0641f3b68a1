/**
 * `currentView`, which the status commands display: the status text of nodes, and the locations and flags of instances.
 */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import {
  currentView,
  type InstanceView,
  instanceFlags,
  instanceViews,
} from "../../../../../src/core/resources/scheduler/current.js";
import { converged } from "./run-transitions.js";
import {
  type Cluster,
  clone,
  cluster,
  fenceDevice,
  group,
  monitor,
  primitive,
  toSnapshot,
  withConfiguration,
  withMeta,
  withNodeAttribute,
  withOperation,
  withProperty,
  withState,
} from "./small-cluster.js";

const NODES = ["lb1", "lb2", "lb3"];
const vip = primitive("vip", { operations: [monitor(10_000)] });

function runningCluster(): Cluster {
  return converged(cluster(NODES, { resources: [fenceDevice(), vip] }));
}

function statusText(before: Cluster, node: string): string | undefined {
  return currentView(toSnapshot(before)).nodes.find((view) => view.name === node)?.statusText;
}

function findInstance(before: Cluster, id: string): InstanceView {
  const found = currentView(toSnapshot(before))
    .resources.flatMap(instanceViews)
    .find((view) => view.id === id);
  assert.ok(found, `no instance ${id}`);
  return found;
}

function formatFlags(before: Cluster, id: string): string {
  const view = findInstance(before, id);
  return instanceFlags(view, view.on[0]).join(", ");
}

describe("node status text", () => {
  test("a member is online, in standby or in maintenance", () => {
    assert.equal(statusText(runningCluster(), "lb3"), "online");
    assert.equal(statusText(withNodeAttribute(runningCluster(), "lb3", { standby: "on" }), "lb3"), "standby");
    assert.equal(
      statusText(withNodeAttribute(runningCluster(), "lb2", { standby: "on" }), "lb2"),
      "standby (with active resources)",
    );
    assert.equal(statusText(withNodeAttribute(runningCluster(), "lb3", { maintenance: "true" }), "lb3"), "maintenance");
  });

  test("a lost node is unclean, unless fencing is disabled; a node that has left is offline", () => {
    assert.equal(statusText(withState(runningCluster(), "lb3", "lost"), "lb3"), "UNCLEAN (offline)");
    assert.equal(statusText(withState(runningCluster(), "lb3", "left"), "lb3"), "OFFLINE");
    const withoutFencing = withProperty(withState(runningCluster(), "lb3", "lost"), { "stonith-enabled": "false" });
    assert.equal(statusText(withoutFencing, "lb3"), "OFFLINE");
    assert.equal(statusText(withNodeAttribute(withoutFencing, "lb3", { standby: "on" }), "lb3"), "OFFLINE (standby)");
  });

  test("a node on which a stop failed is unclean", () => {
    const failed = withOperation(runningCluster(), "lb2", "vip", "stop", { rc: 1 });
    assert.equal(statusText(failed, "lb2"), "UNCLEAN (online)");
  });
});

describe("instances", () => {
  test("locations and pending operations are shown", () => {
    assert.deepEqual(
      findInstance(runningCluster(), "vip").on.map(({ node, role, pending }) => [node, role, pending]),
      [["lb2", "Started", undefined]],
    );
    const withPending = (name: string) => withOperation(runningCluster(), "lb2", "vip", name, { outcome: "pending" });
    assert.equal(findInstance(withPending("start"), "vip").on[0]?.pending, "Starting");
    assert.equal(findInstance(withPending("stop"), "vip").on[0]?.pending, "Stopping");
  });

  test("an instance can be failed, unclean, or active on two nodes", () => {
    const failed = withOperation(runningCluster(), "lb2", "vip", "monitor", { interval: 10_000, rc: 7 });
    assert.equal(findInstance(failed, "vip").on[0]?.failed, true);
    assert.equal(formatFlags(withState(runningCluster(), "lb2", "lost"), "vip"), "UNCLEAN");
    const activeTwice = withOperation(runningCluster(), "lb3", "vip", "monitor", { expectedRc: 7 });
    assert.deepEqual(
      findInstance(activeTwice, "vip").on.map(({ node }) => node),
      ["lb2", "lb3"],
    );
  });

  test("flags show that an instance is disabled, unmanaged, in maintenance or blocked, or has an ignored failure", () => {
    assert.equal(formatFlags(withMeta(runningCluster(), "vip", { "target-role": "Stopped" }), "vip"), "disabled");
    assert.equal(formatFlags(withMeta(runningCluster(), "vip", { "is-managed": "false" }), "vip"), "unmanaged");
    assert.equal(formatFlags(withProperty(runningCluster(), { "maintenance-mode": "true" }), "vip"), "maintenance");
    const noFencing = withProperty(runningCluster(), { "stonith-enabled": "false" });
    assert.equal(formatFlags(withOperation(noFencing, "lb2", "vip", "stop", { rc: 1 }), "vip"), "blocked");
    const ignoring = { ...vip, operations: [monitor(10_000, { "on-fail": "ignore" })] };
    const ignored = withConfiguration(runningCluster(), { resources: [fenceDevice(), ignoring] });
    const failed = withOperation(ignored, "lb2", "vip", "monitor", { interval: 10_000, rc: 7 });
    assert.equal(formatFlags(failed, "vip"), "failure ignored");
  });

  test("a running resource that is no longer configured is an orphan", () => {
    const withoutVip = withConfiguration(runningCluster(), { resources: [fenceDevice()] });
    assert.equal(findInstance(withoutVip, "vip").orphan, true);
  });

  test("anonymous clone instances are numbered in node order", () => {
    const api = clone("apis", group("web", [primitive("ip"), primitive("api")]));
    const started = converged(cluster(NODES, { resources: [fenceDevice(), api] }));
    assert.deepEqual(
      ["api:0", "api:1", "api:2"].map((id) => findInstance(started, id).on.map(({ node }) => node)),
      [["lb1"], ["lb2"], ["lb3"]],
    );
    assert.equal(findInstance(started, "api:1").historyId, "api");
  });
});
