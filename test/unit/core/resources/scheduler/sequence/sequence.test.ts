/** The precedence rules for clones, notifications, migrations, unfencing and anti-colocation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import { converged } from "../run-transitions.js";
import {
  actionName,
  type Cluster,
  clone,
  cluster,
  colocation,
  fenceDevice,
  group,
  location,
  monitor,
  order,
  primitive,
  scheduleFor,
  waitsFor,
  withConfiguration,
  withNodeAttribute,
  withProperty,
  withState,
  withStatusAttributes,
} from "../small-cluster.js";

const NODES = ["n1", "n2"];
const properties = { "stonith-enabled": "false" };

function assertOrdered(before: Cluster, ...names: string[]): void {
  const result = scheduleFor(before);
  names.reduce((first, then) => {
    assert.ok(waitsFor(result, then, first), `${then} must wait for ${first}`);
    return then;
  });
}

/** A promotable clone that is promoted on n1. */
function promotedDatabase(meta = {}): Cluster {
  const db = primitive("db", { operations: [monitor(10), monitor(11, { role: "Promoted" })] });
  const fresh = cluster(NODES, { resources: [fenceDevice(), clone("dbs", db, { promotable: "true", ...meta })] });
  return converged(
    withStatusAttributes(withStatusAttributes(fresh, "n1", { "master-db": "20" }), "n2", { "master-db": "10" }),
  );
}

test("a switchover demotes before it promotes, and replaces the monitors", () => {
  const before = withStatusAttributes(promotedDatabase(), "n2", { "master-db": "100" });
  assertOrdered(before, "cancel_11 db:0 on n1", "demote db:0 on n1", "promote db:1 on n2", "monitor_11 db:1 on n2");
});

test("the surviving instance is notified of the demote and stop implied by fencing, after the fencing", () => {
  const result = scheduleFor({ ...withState(promotedDatabase({ notify: "true" }), "n1", "lost"), dc: "n2" });
  const actions = result.graph.actions.map((action) =>
    action.kind === "resource" && action.operation === "notify"
      ? { ...action, operation: `${action.params.CRM_meta_notify_type}-${action.params.CRM_meta_notify_operation}` }
      : action,
  );
  const chain = ["post-demote", "pre-stop", "post-stop", "pre-promote", "promote", "post-promote", "monitor_11"];
  chain
    .map((operation) => `${operation} db:1 on n2`)
    .reduce((first, then) => {
      assert.ok(waitsFor({ ...result, graph: { actions } }, then, first), then);
      return then;
    }, "fence n1");
  assert.deepEqual(
    actions.map(actionName).filter((name) => name.endsWith("on n1")),
    [],
  );
});

test("an ordered clone starts one instance at a time and stops in reverse", () => {
  const fresh = cluster(NODES, {
    properties: optionsOf(properties),
    resources: [clone("all", primitive("a"), { ordered: "true" })],
  });
  assertOrdered(fresh, "start a:0 on n1", "start a:1 on n2");
  assertOrdered(withProperty(converged(fresh), { "stop-all-resources": "true" }), "stop a:1 on n2", "stop a:0 on n1");
});

test("group members migrate live up to the first one that cannot; the rest are stopped and started", () => {
  const meta = { "allow-migrate": "true" };
  const resources = [
    group("g", [primitive("a", { meta: optionsOf(meta) }), primitive("b"), primitive("c", { meta: optionsOf(meta) })]),
  ];
  const before = withNodeAttribute(converged(cluster(NODES, { properties: optionsOf(properties), resources })), "n1", {
    standby: "on",
  });
  assertOrdered(
    before,
    "stop c on n1",
    "stop b on n1",
    "migrate_to a on n1",
    "migrate_from a on n2",
    "stop a on n1",
    "start b on n2",
    "start c on n2",
  );
});

test("anti-colocated resources that swap nodes never run on the same node", () => {
  const antiColocation = colocation("b", "a", -INFINITY);
  const before = converged(
    cluster(NODES, {
      properties: optionsOf(properties),
      resources: [primitive("a"), primitive("b")],
      constraints: [antiColocation],
    }),
  );
  const swapped = withConfiguration(before, { constraints: [antiColocation, location("a", "n1", -INFINITY)] });
  assertOrdered(swapped, "stop b on n2", "start a on n2");
  assertOrdered(swapped, "stop a on n1", "start b on n1");
});

test("a stopped resource does not interrupt a chain of optional orders", () => {
  const resources = [primitive("a"), primitive("b", { meta: optionsOf({ "target-role": "Stopped" }) }), primitive("c")];
  const constraints = [order("a", "b", { orderKind: "Optional" }), order("b", "c", { orderKind: "Optional" })];
  assertOrdered(
    cluster(["n1"], { properties: optionsOf(properties), resources, constraints }),
    "start a on n1",
    "start c on n1",
  );
});

test("a node is unfenced before it is probed", () => {
  const resources = [{ ...fenceDevice(), meta: optionsOf({ provides: "unfencing" }) }, primitive("a")];
  assertOrdered(cluster(["n1"], { resources }), "fence n1", "monitor a on n1", "start a on n1");
});
