/** The health summary of `crm_mon -s`: which conditions are reported, and at which severity. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { effectiveValues, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FENCE,
  FENCING_TESTS,
  HAPROXY,
  LEASED_VIP,
  member,
  NOW,
  record,
  running,
  stopped,
  VIP,
  WEB,
} from "../cluster-states.js";

function health(state: ClusterState): string {
  const { exitCode, text } = checkHealth(buildStatusModel(state, NOW));
  return `${exitCode} ${text}`;
}

test("a failed link is a warning if the peer has another working link", () => {
  const links = [
    { peer: "lb2", link: 0, address: "198.18.0.2", up: false, since: NOW },
    { peer: "lb2", link: 1, address: "198.18.1.2", up: true, since: NOW },
  ];
  assert.equal(health(clusterState({ state: { links } })), "1 CLUSTER WARN: failed link: 0 to lb2");
  const allDown = links.map((link) => ({ ...link, up: false }));
  assert.match(health(clusterState({ state: { links: allDown } })), /^0/);
});

test("a healthy cluster is OK, even with standby nodes", () => {
  assert.equal(health(clusterState()), "0 CLUSTER OK: 3 nodes online, 6 resource instances configured");
  const configuration = { ...CONFIGURATION, nodes: { lb3: { attributes: optionsOf({ standby: "on" }) } } };
  assert.equal(
    health(clusterState({ configuration })),
    "0 CLUSTER OK: 2 nodes online, 1 standby node, 6 resource instances configured",
  );
});

test("warnings: no DC, an offline node, disabled fencing, a stopped fence device", () => {
  assert.match(health(clusterState({ state: { dc: undefined } })), /^1 CLUSTER WARN: No DC$/);
  const left = { ...member([]), state: "left" as const };
  assert.equal(health(clusterState({ nodes: { lb3: left } })), "1 CLUSTER WARN: offline node: lb3");
  const unsafe = { ...CONFIGURATION, properties: optionsOf({ "stonith-enabled": "false" }) };
  assert.equal(health(clusterState({ configuration: unsafe })), "1 CLUSTER WARN: fencing: off (unsafe)");
  const idle = member([...stopped(FENCE), ...running(VIP, HAPROXY, API)]);
  assert.equal(health(clusterState({ nodes: { lb1: idle } })), "1 CLUSTER WARN: stopped resource: fence-lb1");
});

test("critical: a stopped resource, unless it is disabled", () => {
  const idle = member([...stopped(VIP, HAPROXY), ...running(FENCE, API)]);
  assert.equal(health(clusterState({ nodes: { lb1: idle } })), "2 CLUSTER CRIT: stopped resource: g-web");
  const disabled = { ...WEB, meta: optionsOf({ "target-role": "Stopped" }) };
  const configuration = { ...CONFIGURATION, resources: [FENCE, disabled] };
  assert.match(health(clusterState({ nodes: { lb1: member(running(FENCE)) }, configuration })), /^0/);
});

test("critical: a proxy backend with no server up", () => {
  const proxy = (up: string, down: string) =>
    member(running(FENCE, VIP, HAPROXY, API), {
      attributes: { "servers-up.haproxy.app": up, "servers-down.haproxy.app": down },
    });
  const state = clusterState({ nodes: { lb1: proxy("0", "2") } });
  assert.equal(health(state), "2 CLUSTER CRIT: no server up: haproxy.app on lb1");
  assert.match(health(clusterState({ nodes: { lb1: proxy("1", "1") } })), /^0/);
});

test("disabled fencing is OK if addresses are leased and all other resources may run twice", () => {
  const healthWith = (meta: Readonly<Record<string, string>>) => {
    const properties = optionsOf({ "stonith-enabled": "false" });
    const configuration = {
      ...CONFIGURATION,
      properties,
      resources: [LEASED_VIP, { ...HAPROXY, meta: optionsOf(meta) }],
    };
    return health(clusterState({ configuration, nodes: { lb1: member(running(LEASED_VIP, HAPROXY)) } }));
  };
  assert.match(healthWith({}), /^0/);
  assert.equal(healthWith({ requires: "fencing" }), "1 CLUSTER WARN: fencing: off (unsafe)");
});

test("a degraded resource is a warning", () => {
  const degraded = record(HAPROXY, "monitor", { interval: 10_000, rc: 190 });
  const lb1 = member([...running(FENCE, VIP, HAPROXY, API), degraded]);
  assert.equal(health(clusterState({ nodes: { lb1 } })), "1 CLUSTER WARN: degraded resource: haproxy on lb1");
});

test("critical: no quorum, an unclean node, a failed resource", () => {
  const partition = clusterState({ state: { quorate: false, quorumNote: publicText`1 of 3 votes` } });
  assert.equal(health(partition), "2 CLUSTER CRIT: no quorum (1 of 3 votes)");
  const lost = { ...member([]), state: "lost" as const };
  assert.equal(health(clusterState({ nodes: { lb3: lost } })), "2 CLUSTER CRIT: unclean node: lb3");
  const failed = record(VIP, "monitor", { interval: 10_000, callId: 99, rc: 1 });
  const state = clusterState({ nodes: { lb1: member([...running(FENCE, VIP, HAPROXY, API), failed]) } });
  assert.equal(health(state), "2 CLUSTER CRIT: failed resource: vip");
});

test("critical: a primitive that is active on two nodes", () => {
  const state = clusterState({ nodes: { lb2: member(running(VIP, API)) } });
  assert.equal(health(state), "2 CLUSTER CRIT: active on 2 nodes: vip");
});

test("warnings: fencing untested for 180 days, and a move constraint without expiry", () => {
  const day = 86_400_000;
  const tested = (age: number) => FENCING_TESTS.map((record) => ({ ...record, time: NOW - age * day }));
  assert.match(health(clusterState({ status: { fencing: tested(179) } })), /^0/);
  assert.equal(
    health(clusterState({ status: { fencing: tested(181) } })),
    "1 CLUSTER WARN: fencing: tested 181 d ago on lb1 (on lb2, run: crm fence test lb1)",
  );
  assert.equal(
    health(clusterState({ status: { fencing: FENCING_TESTS.slice(0, 1) } })),
    "1 CLUSTER WARN: fencing: never tested on lb2 lb3 (run: crm fence test lb2)",
  );
  const moved = (until: { readonly until?: string }) => {
    const constraint = {
      kind: "location",
      id: "cli-prefer-vip",
      resource: "vip",
      node: "lb1",
      score: 1_000_000,
    } as const;
    return clusterState({ configuration: { ...CONFIGURATION, constraints: [{ ...constraint, ...until }] } });
  };
  assert.equal(health(moved({})), "1 CLUSTER WARN: pinned resource: vip on lb1");
  assert.match(health(moved({ until: "2026-12-01" })), /^0/);
});

test("a healthy pair in availability mode is OK, unless a merge has left changes out", () => {
  const properties = optionsOf({ ...effectiveValues(CONFIGURATION.properties), "two-node-mode": "availability" });
  const state = clusterState({ configuration: { ...CONFIGURATION, properties } });
  const membership = { ...state.membership, quorum: { ...state.membership.quorum, twoNode: true } };
  assert.match(health({ ...state, membership }), /^0/);
  const unmerged = optionsOf({ ...effectiveValues(properties), "unmerged-revisions": "2.3" });
  const merged = clusterState({ configuration: { ...CONFIGURATION, properties: unmerged } });
  assert.match(health({ ...merged, membership }), /^1 .*not merged \(revision 2\.3\)/);
});

test("two nodes warn if the loss of one ends quorum", () => {
  const state = clusterState();
  const { lb3: _, ...nodes } = state.membership.nodes;
  const pair = (quorum: object) =>
    health({ ...state, membership: { ...state.membership, nodes, quorum: { ...state.membership.quorum, ...quorum } } });
  assert.match(pair({}), /^1 .*quorum is lost if lb1 or lb2 fails; add a witness/);
  assert.doesNotMatch(pair({ twoNode: true }), /quorum is lost/);
  assert.doesNotMatch(pair({ witness: { address: "198.18.0.9", port: 5403, algorithm: "ffsplit" } }), /quorum is lost/);
});

test("a failure that the cluster has recovered from is a warning for five minutes, unless it bans the node", () => {
  const after = (minutes: number, attributes = {}) => {
    const failure = record(VIP, "monitor", {
      interval: 10_000,
      callId: 1,
      rc: 7,
      lastRcChange: NOW - minutes * 60_000,
    });
    const lb1 = member(running(FENCE, VIP, HAPROXY, API), { attributes });
    const operations = { ...lb1.operations, vip_last_failure_0: failure };
    return health(clusterState({ nodes: { lb1: { ...lb1, operations } } }));
  };
  assert.equal(after(4), "1 CLUSTER WARN: 1 failed resource action");
  assert.match(after(6), /^0/);
  assert.match(after(6, { "fail-count-vip#monitor_10000": "INFINITY" }), /WARN: banned resource: vip on lb1$/);
});

test("a fenced node keeps its reason", () => {
  const [earlier] = FENCING_TESTS;
  assert.ok(earlier);
  const fencing = [...FENCING_TESTS, { ...earlier, target: "lb3", cause: publicText`stop of db failed there` }];
  const state = clusterState({ nodes: { lb3: { ...member([]), state: "fenced" } } });
  assert.equal(
    health({ ...state, status: { ...state.status, fencing } }),
    "1 CLUSTER WARN: offline node: lb3 (fenced: stop of db failed there)",
  );
});

test("the servers of a backend that is down are not reported a second time", () => {
  const attributes = {
    "servers-up.haproxy.app": "0",
    "servers-down.haproxy.app": "1",
    "servers.haproxy.app": "app web1,ready,down,1",
  };
  const lb1 = member(running(FENCE, VIP, HAPROXY, API), { attributes });
  assert.equal(health(clusterState({ nodes: { lb1 } })), "2 CLUSTER CRIT: no server up: haproxy.app on lb1");
});
