import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration } from "../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import type { OperationRecord } from "../../../src/core/cib/status.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { type CheckedRole, checkNode, checkResource, indexResources } from "../../../src/web/health.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  HAPROXY,
  LEASED_VIP,
  member,
  NOW,
  record,
  running,
  VIP,
  WEB,
} from "../status/cluster-states.js";

function check(state: ClusterState, id: string, role: CheckedRole = "primary"): string {
  const model = buildStatusModel(state, NOW);
  const resource = indexResources(model).get(id);
  return resource ? (checkResource(model, resource, role) ?? "ok") : "unknown";
}

function local(records: readonly OperationRecord[], changes: Partial<Configuration> = {}, quorate = true) {
  const nodes = { lb1: member(records), lb2: member([]) };
  return clusterState({ nodes, configuration: { ...CONFIGURATION, ...changes }, state: { quorate } });
}

test("primitives, groups and clones pass only where they run", () => {
  const on = (self: string) =>
    ["vip", "g-web", "api", "cl-api", "x"].map((id) => check(clusterState({ state: { self } }), id));
  const absent = "not active on this node";
  assert.deepEqual(on("lb1"), ["ok", "ok", "ok", "ok", "unknown"]);
  assert.deepEqual(on("lb2"), [absent, absent, "ok", "ok", "unknown"]);
  assert.deepEqual(on("lb3"), [absent, absent, absent, absent, "unknown"]);
});

test("a failed, starting or stopping resource fails, and so does its group", () => {
  assert.deepEqual(
    ["haproxy", "g-web", "vip"].map((id) => check(FAILING_CLUSTER, id)),
    ["failed", "failed", "ok"],
  );
  assert.equal(check(local([record(VIP, "start", { outcome: "pending" })]), "vip"), "starting");
  assert.equal(check(local([...running(VIP), record(VIP, "stop", { outcome: "pending" })]), "vip"), "stopping");
  assert.equal(check(local(running(VIP)), "g-web"), "not active on this node");
});

test("a cloned group needs all of its members", () => {
  const resources = [{ kind: "clone", id: "cl-web", child: WEB, meta: [] }] as const;
  const passes = (state: ClusterState) => ["cl-web", "g-web", "vip"].map((id) => check(state, id) === "ok");
  assert.deepEqual(passes(local(running(VIP, HAPROXY), { resources })), [true, true, true]);
  assert.deepEqual(passes(local(running(VIP), { resources })), [false, false, true]);
});

test("a promotable clone passes in the requested role", () => {
  const resources = [{ kind: "clone", id: "db", child: API, meta: optionsOf({ promotable: "true" }) }] as const;
  const roles = (state: ClusterState) =>
    (["primary", "replica", "any"] as const).map((role) => check(state, "db", role));
  const promoted = [record(API, "start"), record(API, "promote")];
  assert.deepEqual(roles(local(promoted, { resources })), ["ok", "promoted", "ok"]);
  assert.deepEqual(roles(local(running(API), { resources })), ["not promoted", "ok", "ok"]);
  const properties = { "no-quorum-policy": "demote" };
  assert.equal(check(local(promoted, { resources, properties: optionsOf(properties) }, false), "db"), "no quorum");
  assert.equal(
    check(local(running(API), { resources, properties: optionsOf(properties) }, false), "db", "replica"),
    "ok",
  );
});

test("without quorum, only what the policy keeps running passes, and never a leased address", () => {
  const withPolicy = (policy: string, resource = VIP) =>
    local(running(resource), { resources: [resource], properties: optionsOf({ "no-quorum-policy": policy }) }, false);
  assert.deepEqual(
    ["stop", "freeze", "ignore"].map((each) => check(withPolicy(each), "vip")),
    ["no quorum", "ok", "ok"],
  );
  assert.match(check(withPolicy("freeze", LEASED_VIP), "vip"), /lease/);
  assert.equal(checkNode(buildStatusModel(withPolicy("stop"), NOW)), "no quorum");
  assert.equal(checkNode(buildStatusModel(clusterState(), NOW)), undefined);
});
