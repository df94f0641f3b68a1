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
} from "../../../../src/core/scheduler/current.js";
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

const LBS = ["lb1", "lb2", "lb3"];
const vip = primitive("vip", { operations: [monitor(10_000)] });

function running(): Cluster {
  return converged(cluster(LBS, { resources: [fenceDevice(), vip] }));
}

function statusText(before: Cluster, node: string): string | undefined {
  return currentView(toSnapshot(before)).nodes.find((view) => view.name === node)?.statusText;
}

function instance(before: Cluster, id: string): InstanceView {
  const found = currentView(toSnapshot(before))
    .resources.flatMap(instanceViews)
    .find((view) => view.id === id);
  assert.ok(found, `no instance ${id}`);
  return found;
}

function flags(before: Cluster, id: string): string {
  const view = instance(before, id);
  return instanceFlags(view, view.on[0]).join(", ");
}

describe("node status text", () => {
  test("a member is online, in standby or in maintenance", () => {
    assert.equal(statusText(running(), "lb3"), "online");
    assert.equal(statusText(withNodeAttribute(running(), "lb3", { standby: "on" }), "lb3"), "standby");
    assert.equal(
      statusText(withNodeAttribute(running(), "lb2", { standby: "on" }), "lb2"),
      "standby (with active resources)",
    );
    assert.equal(statusText(withNodeAttribute(running(), "lb3", { maintenance: "true" }), "lb3"), "maintenance");
  });

  test("a lost node is unclean, unless fencing is disabled; a node that has left is offline", () => {
    assert.equal(statusText(withState(running(), "lb3", "lost"), "lb3"), "UNCLEAN (offline)");
    assert.equal(statusText(withState(running(), "lb3", "left"), "lb3"), "OFFLINE");
    const off = withProperty(withState(running(), "lb3", "lost"), { "stonith-enabled": "false" });
    assert.equal(statusText(off, "lb3"), "OFFLINE");
    assert.equal(statusText(withNodeAttribute(off, "lb3", { standby: "on" }), "lb3"), "OFFLINE (standby)");
  });

  test("a node on which a stop failed is unclean", () => {
    const failed = withOperation(running(), "lb2", "vip", "stop", { rc: 1 });
    assert.equal(statusText(failed, "lb2"), "UNCLEAN (online)");
  });
});

describe("instances", () => {
  test("locations and pending operations are shown", () => {
    assert.deepEqual(
      instance(running(), "vip").on.map(({ node, role, pending }) => [node, role, pending]),
      [["lb2", "Started", undefined]],
    );
    const pending = (name: string) => withOperation(running(), "lb2", "vip", name, { outcome: "pending" });
    assert.equal(instance(pending("start"), "vip").on[0]?.pending, "Starting");
    assert.equal(instance(pending("stop"), "vip").on[0]?.pending, "Stopping");
  });

  test("an instance can be failed, unclean, or active on two nodes", () => {
    const failed = withOperation(running(), "lb2", "vip", "monitor", { interval: 10_000, rc: 7 });
    assert.equal(instance(failed, "vip").on[0]?.failed, true);
    assert.equal(flags(withState(running(), "lb2", "lost"), "vip"), "UNCLEAN");
    const twice = withOperation(running(), "lb3", "vip", "monitor", { expectedRc: 7 });
    assert.deepEqual(
      instance(twice, "vip").on.map(({ node }) => node),
      ["lb2", "lb3"],
    );
  });

  test("flags show that an instance is disabled, unmanaged, in maintenance or blocked, or has an ignored failure", () => {
    assert.equal(flags(withMeta(running(), "vip", { "target-role": "Stopped" }), "vip"), "disabled");
    assert.equal(flags(withMeta(running(), "vip", { "is-managed": "false" }), "vip"), "unmanaged");
    assert.equal(flags(withProperty(running(), { "maintenance-mode": "true" }), "vip"), "maintenance");
    const noFencing = withProperty(running(), { "stonith-enabled": "false" });
    assert.equal(flags(withOperation(noFencing, "lb2", "vip", "stop", { rc: 1 }), "vip"), "blocked");
    const ignoring = { ...vip, operations: [monitor(10_000, { "on-fail": "ignore" })] };
    const ignored = withConfiguration(running(), { resources: [fenceDevice(), ignoring] });
    const failed = withOperation(ignored, "lb2", "vip", "monitor", { interval: 10_000, rc: 7 });
    assert.equal(flags(failed, "vip"), "failure ignored");
  });

  test("a running resource that is no longer configured is an orphan", () => {
    const without = withConfiguration(running(), { resources: [fenceDevice()] });
    assert.equal(instance(without, "vip").orphan, true);
  });

  test("anonymous clone instances are numbered in node order", () => {
    const api = clone("apis", group("web", [primitive("ip"), primitive("api")]));
    const started = converged(cluster(LBS, { resources: [fenceDevice(), api] }));
    assert.deepEqual(
      ["api:0", "api:1", "api:2"].map((id) => instance(started, id).on.map(({ node }) => node)),
      [["lb1"], ["lb2"], ["lb3"]],
    );
    assert.equal(instance(started, "api:1").historyId, "api");
  });
});
