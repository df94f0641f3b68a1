/** What status and validation report for a cluster that has leases, fencing enabled and no fence device. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION, type Primitive } from "../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import type { NodeStatus } from "../../../src/core/cib/status.js";
import { validateConfiguration } from "../../../src/core/cib/validation/validate.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { checkHealth } from "../../../src/status/problems/summary.js";
import { clusterState, member, NOW, primitive, record, running, stopped } from "./cluster-states.js";

const VIP = primitive("vip", "ocf:quorate:vip");
const PROXY = primitive("proxy", "ocf:quorate:haproxy");
const DB = primitive("db", "ocf:heartbeat:pgsql");
const WAITS = /db needs fencing and waits for a fence device; .*crm resource meta db set requires quorum/;

function health(extra: readonly Primitive[], lb3: NodeStatus): string {
  const configuration = { ...EMPTY_CONFIGURATION, resources: [VIP, PROXY, ...extra] };
  const lb1 = member([...running(VIP, PROXY), ...stopped(...extra)]);
  const nodes = { lb1, lb2: member(stopped(VIP, PROXY, ...extra)), lb3 };
  const status = { fencing: [], leases: { expired: true, until: NOW } };
  return checkHealth(buildStatusModel(clusterState({ configuration, nodes, status }), NOW)).text;
}

const lost = (...records: Parameters<typeof member>[0]) => member(records, { state: "lost" });

test("leased and stateless resources need no device", () => {
  assert.match(health([], member(stopped(VIP, PROXY))), /^CLUSTER OK/);
  assert.equal(health([], lost(...running(VIP, PROXY))), "CLUSTER WARN: offline node: lb3");
  assert.equal(health([], member([], { state: "unseen" })), "CLUSTER WARN: offline node: lb3");
});

test("a lost node is unclean only if something could be active there that no lease ends", () => {
  assert.match(health([DB], lost(...stopped(DB))), /offline node: lb3/);
  assert.match(health([DB], lost(...running(DB))), /unclean node: lb3/);
  assert.match(health([DB], lost(...stopped(VIP))), /unclean node: lb3/, "db was added after the loss");
  const starting = record(VIP, "start", { outcome: "pending", callId: 1000 });
  assert.match(health([], lost(starting)), /offline node: lb3/, "the agent adds no address after its lease");
});

test("health and validation name the resources that wait, and the remedy", () => {
  assert.match(health([DB], member(stopped(VIP, PROXY, DB))), WAITS);
  const warnings = (...resources: Primitive[]) =>
    validateConfiguration({ ...EMPTY_CONFIGURATION, resources }, { nodes: ["lb1", "lb2", "lb3"] })
      .map(({ message }) => message)
      .join("\n");
  assert.match(warnings(VIP, PROXY, DB), WAITS);
  assert.doesNotMatch(warnings(VIP, PROXY), /fenc/);
  assert.doesNotMatch(
    warnings(primitive("app", "ocf:heartbeat:Dummy", { meta: optionsOf({ requires: "quorum" }) })),
    /fenc/,
  );
  assert.match(warnings(primitive("old", "ocf:heartbeat:IPaddr2")), /change the agent of old to ocf:quorate:vip/);
});

test("a resource that a stopped daemon left running is reported with the remedy", () => {
  const left = member(running(DB, PROXY), { state: "left" });
  assert.match(
    health([DB], left),
    /^CLUSTER CRIT: left running on lb3 and not recovered elsewhere: db; .*clearstate lb3/,
  );
  assert.equal(health([], member(running(VIP, PROXY), { state: "left" })), "CLUSTER WARN: offline node: lb3");
});
