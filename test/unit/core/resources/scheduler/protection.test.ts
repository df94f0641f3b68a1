/** The answers of the protection model. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Primitive, Resource, Values } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { currentView } from "../../../../../src/core/resources/scheduler/current.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import {
  allowsFailover,
  excludesSecondInstance,
  protectionOf,
} from "../../../../../src/core/resources/scheduler/protection.js";
import { type Cluster, cluster, fenceDevice, group, primitive, toSnapshot, withNode } from "./small-cluster.js";

const db = primitive("db");
const address = primitive("vip", { agent: { class: "ocf", provider: "quorate", type: "vip" } });
const vip = { ...address, meta: optionsOf({ requires: "lease" }) };
const MAJORITY = { leases: "none" } as const;
const PAIR = { twoNode: true };

function deviceFor(nodes: string): Primitive {
  return { ...fenceDevice(), params: optionsOf({ pcmk_host_list: nodes }) };
}

function clusterOf(resources: readonly Resource[], properties: Values = {}): Cluster {
  return cluster(["lb1", "lb2"], { resources, properties: optionsOf(properties) });
}

/** The protection of one resource on lb1 and on lb2. A gap is given with its consequence. */
function answers(before: Cluster, id: string, shape: Partial<ScheduleInput> = MAJORITY): string[] {
  const view = currentView({ ...toSnapshot(before), ...shape });
  const resource = view.settings.primitives.find((each) => each.id === id);
  assert.ok(resource);
  return ["lb1", "lb2"].map((node) => {
    const protection = protectionOf(view, resource, node);
    if (protection.kind !== "nothing") return protection.kind;
    assert.notEqual(allowsFailover(protection), excludesSecondInstance(protection));
    return `${protection.cause}, ${allowsFailover(protection) ? "unsafe" : "waits"}`;
  });
}

test("a fence device protects only the nodes that it can fence", () => {
  assert.deepEqual(answers(clusterOf([db, deviceFor("lb1")]), "db"), ["fence-device", "no-device, waits"]);
});

test("a disabled fence device protects nothing", () => {
  const device = { ...deviceFor("lb1 lb2"), meta: optionsOf({ "target-role": "Stopped" }) };
  assert.equal(answers(clusterOf([db, device]), "db")[0], "device-disabled, waits");
});

test("without fencing, only a lease protects", () => {
  const before = clusterOf([db, vip, deviceFor("lb1 lb2")], { "stonith-enabled": "false" });
  assert.equal(answers(before, "db")[0], "fencing-disabled, unsafe");
  assert.equal(answers(before, "vip")[0], "lease");
  assert.equal(answers(before, "vip", PAIR)[0], "fencing-disabled, unsafe");
});

test("a watchdog counts only while it is armed, and never with two_node", () => {
  const before = withNode(clusterOf([db], { "stonith-watchdog-timeout": "20s" }), "lb1", { watchdogMs: 5000 });
  assert.deepEqual(answers(before, "db"), ["watchdog", "watchdog-not-armed, waits"]);
  assert.equal(answers(before, "db", PAIR)[0], "watchdog-with-two-node, waits");
});

test("an inherited lease protects only an agent that implements it", () => {
  const before = clusterOf([group("service", [address, db], { requires: "lease" })]);
  assert.equal(answers(before, "vip")[0], "lease");
  assert.equal(answers(before, "db")[0], "no-device, waits");
});

test("in a pair, a leased address needs a fence device or availability mode", () => {
  const proxy = primitive("proxy", { meta: optionsOf({ requires: "quorum" }) });
  assert.equal(answers(clusterOf([vip]), "vip", PAIR)[0], "no-device, waits");
  assert.equal(answers(clusterOf([vip, deviceFor("lb1 lb2")]), "vip", PAIR)[0], "fence-device");
  const available = clusterOf([vip, proxy, db], { "two-node-mode": "availability" });
  assert.deepEqual(
    ["vip", "proxy", "db"].map((id) => answers(available, id, PAIR)[0]),
    ["availability-mode", "not-needed", "no-device, waits"],
  );
});
