/** The overview's verdict and its prediction of a node's loss. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { OperationRecord } from "../../../../src/core/cib/status.js";
import { INFINITY } from "../../../../src/core/model/score.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  FENCE,
  HAPROXY,
  member,
  NOW,
  record,
  running,
  type StateOverrides,
  stopped,
  VIP,
} from "../cluster-states.js";

function overview(overrides: StateOverrides = {}) {
  return buildOverview(buildStatusModel(clusterState(overrides), NOW));
}

test("a link-local address is shown with its interface", () => {
  const vip = { ...VIP, params: optionsOf({ ip: "fe80::1", nic: "eth1" }) };
  const { verdict } = overview({
    configuration: { ...CONFIGURATION, resources: [FENCE, vip] },
    nodes: { lb1: member(running(FENCE, VIP)), lb2: member(stopped(FENCE, VIP)), lb3: member(stopped(FENCE, VIP)) },
  });
  assert.equal(verdict.service.text, "Up: fe80::1%eth1 on lb1");
});

test("a dual-stack service that has lost only its IPv6addr is partly down", () => {
  const agent = { class: "ocf", provider: "heartbeat", type: "IPv6addr" } as const;
  const vip6 = { ...VIP, id: "vip6", agent, params: optionsOf({ ipv6addr: "2001:2::10" }) };
  const together = { kind: "colocation", id: "together", score: INFINITY, resource: "vip6", with: VIP.id } as const;
  const idle = member(stopped(FENCE, VIP, vip6));
  const { verdict } = overview({
    configuration: { ...CONFIGURATION, resources: [FENCE, VIP, vip6], constraints: [together] },
    nodes: { lb1: member([...running(FENCE, VIP), ...stopped(vip6)]), lb2: idle, lb3: idle },
  });
  assert.equal(verdict.service.text, "Partly down: vip6 (2001:2::10) not running");
});

test("a healthy cluster names the address, its node and the standby", () => {
  const vip = { ...VIP, params: optionsOf({ ip: "198.18.0.100" }) };
  const { verdict, resources } = overview({
    configuration: { ...CONFIGURATION, resources: [FENCE, vip] },
    nodes: { lb1: member(running(FENCE, VIP)), lb2: member(stopped(FENCE, VIP)), lb3: member(stopped(FENCE, VIP)) },
  });
  assert.deepEqual([verdict.level, verdict.redundancy.survives], ["ok", true]);
  assert.equal(verdict.service.text, "Up: 198.18.0.100 on lb1");
  assert.match(resources[1]?.standby?.text ?? "", /^lb[23] ready$/);
});

const BANS: Configuration["constraints"] = ["lb2", "lb3"].map((node) => ({
  kind: "location",
  id: `ban-${node}`,
  resource: "g-web",
  node,
  score: -INFINITY,
}));
const IDLE = stopped(FENCE, VIP, HAPROXY, API);
const UNREADY = member(IDLE, {
  conditions: { ...NO_CONDITIONS, readiness: { vip: { state: "unready", since: 1, reason: "eth0 has no carrier" } } },
});
const STANDBY = { attributes: { standby: "on" } };

const OBSTACLES: readonly (readonly [StateOverrides, RegExp])[] = [
  [{ nodes: { lb3: { ...member([]), state: "left" } } }, /losing lb1 or lb2: quorum would be lost$/],
  [{ configuration: { ...CONFIGURATION, constraints: BANS } }, /^g-web would .* lb1: constraints allow no other/],
  [{ nodes: { lb2: UNREADY, lb3: UNREADY } }, /lb1: lb2 is not ready: eth0 has no carrier$/],
  [{ nodes: { lb2: member(IDLE, STANDBY), lb3: member(IDLE, STANDBY) } }, /lb1: no other node is available$/],
  [{ configuration: { ...CONFIGURATION, resources: CONFIGURATION.resources.slice(1) } }, /lb1 cannot be fenced$/],
  [
    { configuration: { ...CONFIGURATION, properties: optionsOf({ "maintenance-mode": "true" }) } },
    /it is not managed$/,
  ],
];

for (const [overrides, reason] of OBSTACLES) {
  test(`the verdict says why a node's loss would stop the service: ${reason}`, () => {
    const { verdict, resources } = overview(overrides);
    assert.match(verdict.redundancy.text, reason);
    assert.notEqual(verdict.level, "ok");
    assert.equal(resources.find(({ id }) => id === "vip")?.standby?.ready, false);
  });
}

test("an address without its proxy is down, and its row has the exit reason", () => {
  const { verdict, resources } = buildOverview(buildStatusModel(FAILING_CLUSTER, NOW));
  assert.deepEqual([verdict.level, verdict.service.state], ["critical", "down"]);
  assert.equal(resources.find(({ id }) => id === "haproxy")?.lastFailure?.text, "monitor on lb1: gone");
});

test("the service is down if no backend has a server, and partly down if one has", () => {
  const stateWith = (apiServers: string) => {
    const counts = {
      "up.haproxy.web": "0",
      "down.haproxy.web": "2",
      "up.haproxy.api": apiServers,
      "down.haproxy.api": "1",
    };
    const attributes = Object.fromEntries(Object.entries(counts).map(([name, count]) => [`servers-${name}`, count]));
    return overview({ nodes: { lb1: member(running(FENCE, VIP, HAPROXY, API), { attributes }) } }).verdict.service
      .state;
  };
  assert.deepEqual([stateWith("0"), stateWith("1")], ["down", "degraded"]);
});

test("a service that is down does not survive the loss of a node, although other resources would", () => {
  const { verdict } = overview({ nodes: { lb1: member([...running(FENCE, API), ...stopped(VIP, HAPROXY)]) } });
  assert.equal(verdict.redundancy.survives, false);
  assert.match(verdict.redundancy.text, /^Only the services that are up/);
});

test("a partition without quorum does not claim to know whether the service is up", () => {
  const { verdict } = overview({ nodes: { lb1: member(IDLE) }, state: { quorate: false } });
  assert.equal(verdict.service.state, "unknown");
});

test("a node without its peer does not call an address down that still answers", () => {
  const conditions = { ...NO_CONDITIONS, addresses: { vip: { use: "in-use" } } } as const;
  const { verdict } = overview({
    configuration: { ...CONFIGURATION, resources: [VIP] },
    nodes: { lb1: member(stopped(VIP), { conditions }) },
  });
  assert.equal(verdict.service.state, "unknown");
});

test("every problem has a next step, and a stopped resource has the scheduler's reason", () => {
  const { problems } = buildOverview(buildStatusModel(FAILING_CLUSTER, NOW)).verdict;
  assert.ok(problems.length > 0);
  assert.deepEqual(
    problems.filter(({ advice }) => !advice?.includes("`crm ")),
    [],
  );
  const constraints = [
    ...BANS,
    { kind: "location", id: "ban-lb1", resource: "g-web", node: "lb1", score: -INFINITY } as const,
  ];
  const { verdict } = overview({
    configuration: { ...CONFIGURATION, constraints },
    nodes: { lb1: member([...running(FENCE), ...stopped(VIP, HAPROXY, API)]) },
  });
  assert.match(
    verdict.problems.find(({ text }) => text === "stopped resource: g-web")?.advice ?? "",
    /ban-lb.*: run `crm /,
  );
});

test("a node lists the connections that it still serves after a move", () => {
  const attributes = { "held-connections.vip": "2", "drain-deadline.vip": String(NOW / 1000 + 60) };
  const { nodes } = overview({ nodes: { lb2: member(IDLE, { attributes }) } });
  assert.deepEqual(
    nodes.map(({ drains }) => drains.length),
    [0, 1, 0],
  );
  assert.match(nodes[1]?.drains[0] ?? "", /^lb2 still serves 2 connections to vip, until /);
});

test("a migration is up while one of its nodes works on it, and down when it is stuck", () => {
  const endpoints = { migrateSource: "lb1", migrateTarget: "lb2" };
  const stateWith = (arrival: readonly OperationRecord[]) => {
    const lb1 = member([...running(FENCE, VIP), record(VIP, "migrate_to", { ...endpoints, callId: 98 })]);
    const nodes = { lb1, lb2: member([...stopped(VIP), ...arrival]), lb3: member(stopped(VIP)) };
    const resources = [FENCE, { ...VIP, meta: optionsOf({ "allow-migrate": "true" }) }];
    return overview({ configuration: { ...CONFIGURATION, resources }, nodes }).verdict.service;
  };
  assert.equal(stateWith([record(VIP, "migrate_from", { ...endpoints, callId: 99, outcome: "pending" })]).state, "up");
  assert.equal(stateWith([]).text, "Down: the migration of vip has not finished");
});

test("a service that is down is shown on its node while it still runs there", () => {
  const rowWith = (lb1: ReturnType<typeof member>) => {
    const row = overview({ nodes: { lb1 } }).services.find(({ name }) => name === "g-web");
    return [row?.state.text, row?.nodes];
  };
  const attributes = { "servers-up.haproxy.web": "0", "servers-down.haproxy.web": "2" };
  assert.deepEqual(rowWith(member(running(FENCE, VIP, HAPROXY, API), { attributes })), ["down", ["lb1"]]);
  assert.deepEqual(rowWith(member([...running(FENCE, VIP, API), ...stopped(HAPROXY)])), ["down", []]);
});
