/** The output of `crm_mon -1` for healthy and failing clusters. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration, Values } from "../../../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { FencingRecord } from "../../../../src/core/cib/status.js";
import { REVOKED_TICKET } from "../../../../src/core/cib/tickets.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import {
  DEFAULT_DISPLAY,
  type DisplayOptions,
  SECTIONS,
  withFencingLevel,
  withoutSections,
  withSections,
} from "../../../../src/status/display-options.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { findProblems } from "../../../../src/status/problems/group.js";
import { colouredText, plainText } from "../../../../src/status/text/lines.js";
import { ringStatusLines } from "../../../../src/status/text/link-lines.js";
import { statusText } from "../../../../src/status/text/status-text.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILED_AT,
  FENCE,
  HAPROXY,
  member,
  NOW,
  record,
  running,
  stopped,
  VIP,
  WEB,
} from "../cluster-states.js";

function screen(state: ClusterState, options: Partial<DisplayOptions> = {}): string {
  return statusText(buildStatusModel(state, NOW), { ...DEFAULT_DISPLAY, ...options })
    .map(plainText)
    .join("\n");
}

/** Renders the status without the cluster summary. */
function withoutSummary(state: ClusterState, options: Partial<DisplayOptions> = {}): string {
  const text = screen(state, options);
  return text.slice(text.indexOf("\n\n") + 2);
}

function onlySections(...sections: readonly (typeof SECTIONS)[number][]): Partial<DisplayOptions> {
  return { sections: new Set(sections) };
}

function configurationWith(change: Partial<Configuration>): Configuration {
  return { ...CONFIGURATION, ...change };
}

test("a healthy cluster", () => {
  assert.equal(
    screen(clusterState()),
    `Cluster Summary:
  * Stack: quorate
  * Current DC: lb1 (version 0.1.0) - partition with quorum
  * Last updated: Sat Nov 21 09:28:33 2026
  * Last change:  Sat Nov 21 09:00:00 2026 by root via crm configure load replace web.yaml
  * 3 nodes configured
  * 6 resource instances configured
  * Fencing: tested 3 d ago

Node List:
  * Online: [ lb1 lb2 lb3 ]

Active Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1
    * haproxy	(ocf:quorate:haproxy):	 Started lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]`,
  );
});

test("inactive resources are listed on request", () => {
  assert.match(
    withoutSummary(clusterState(), { inactive: true }),
    /Full List of Resources:\n.*\n {4}\* Stopped: \[ lb3 \]$/s,
  );
});

test("a lost node is shown as waiting for fencing, and its resources as unclean", () => {
  const lost = { ...member(running(FENCE, VIP, HAPROXY, API)), state: "lost" as const };
  const text = withoutSummary(clusterState({ nodes: { lb1: lost }, state: { self: "lb2", dc: "lb2" } }));
  assert.equal(
    text,
    `Node List:
  * Node lb1: UNCLEAN (offline)
    * waiting for fencing: it left the cluster unexpectedly
    * fencing has not started yet
  * Online: [ lb2 lb3 ]

Active Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1 (UNCLEAN)
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1 (UNCLEAN)
    * haproxy	(ocf:quorate:haproxy):	 Started lb1 (UNCLEAN)
  * Clone Set: cl-api [api]:
    * api	(ocf:heartbeat:nginx):	 Started lb1 (UNCLEAN)
    * Started: [ lb2 ]`,
  );
});

test("a node whose daemon exited shows its restart grace period and the consequence of missing it", () => {
  const awaited = { since: NOW - 800, until: NOW + 2200 };
  const lost = { ...member(running(VIP)), state: "lost" as const, awaited };
  const text = (properties: Values) =>
    withoutSummary(
      clusterState({
        nodes: { lb1: lost },
        state: { self: "lb2", dc: "lb2" },
        configuration: {
          ...CONFIGURATION,
          properties: optionsOf({ ...effectiveValues(CONFIGURATION.properties), ...properties }),
        },
      }),
    );
  const prefix =
    "  * Node lb1: UNCLEAN (offline)\n    * daemon exited 0.8 s ago; unless it restarts within 3.0 s of the exit,";
  assert.ok(text({}).includes(`${prefix} the node will be fenced\n`), text({}));
  const unfenced = text({ "stonith-enabled": "false" });
  assert.ok(unfenced.includes(`${prefix} its resources will be recovered\n`), unfenced);
  assert.match(unfenced, /vip.*Started lb1 \(UNCLEAN\)/);
});

function fencingRecord(change: Partial<FencingRecord>): FencingRecord {
  return {
    id: "1",
    target: "lb1",
    action: "reboot",
    origin: "quorated@lb2",
    delegate: "lb2",
    device: "fence-lb1",
    state: "pending",
    reason: "",
    progress: "",
    time: FAILED_AT,
    ...change,
  };
}

test("the detailed node list shows watchdog states and the remaining watchdog timeout", () => {
  const configuration = configurationWith({ properties: optionsOf({ "stonith-watchdog-timeout": "25s" }) });
  const lost = { ...member([]), state: "lost" as const, watchdogMs: 10_000 };
  const nodes = { lb1: lost, lb2: { ...member([]), watchdogMs: 10_000 } };
  const until = NOW + 17_300;
  const record = fencingRecord({ id: "1", delegate: "lb1", device: "watchdog", until });
  const state = clusterState({ nodes, configuration, status: { fencing: [record] }, state: { dc: "lb2" } });
  const text = screen(state, { ...onlySections("nodes"), detail: true });
  assert.match(text, /\* waiting 18 s more for the watchdog to reset lb1$/m);
  assert.match(text, /Node lb2 \(2\): online, watchdog: armed$/m);
  assert.match(text, /Node lb3 \(3\): online, watchdog: not used$/m);
  assert.doesNotMatch(screen(clusterState(), { ...onlySections("nodes"), detail: true }), /watchdog/);
});

test("pending, failed and successful fencing actions", () => {
  const lost = { ...member([]), state: "lost" as const };
  const records = [
    fencingRecord({ id: "1", state: "succeeded", target: "lb3" }),
    fencingRecord({ id: "2", state: "failed", reason: "no answer from the power switch" }),
    fencingRecord({ id: "3", delegate: "" }),
  ];
  const state = clusterState({ nodes: { lb1: lost }, status: { fencing: records }, state: { dc: "lb2" } });
  const shown = onlySections("nodes", "fencing-failed", "fencing-pending");
  assert.equal(
    screen(state, shown),
    `Node List:
  * Node lb1: UNCLEAN (offline)
    * waiting for fencing: it left the cluster unexpectedly
    * reboot of lb1 with fence-lb1 pending since Sat Nov 21 09:20:30 2026
  * Online: [ lb2 lb3 ]

Failed Fencing Actions:
  * reboot of lb1 by lb2 for quorated@lb2 last failed (no answer from the power switch) at Sat Nov 21 09:20:30 2026

Pending Fencing Actions:
  * reboot of lb1 for quorated@lb2 last pending`,
  );
  const history = withFencingLevel({ ...DEFAULT_DISPLAY, sections: new Set() }, 2);
  assert.equal(
    screen(state, history),
    `Fencing History:
  * reboot of lb1 for quorated@lb2 last pending
  * reboot of lb1 by lb2 for quorated@lb2 last failed (no answer from the power switch) at Sat Nov 21 09:20:30 2026
  * reboot of lb3 by lb2 for quorated@lb2 last successful at Sat Nov 21 09:20:30 2026`,
  );
  assert.equal(screen(state, withFencingLevel(DEFAULT_DISPLAY, 0)).includes("Fencing Actions"), false);
});

test("failed fencing suggests manual confirmation", () => {
  const lost = { ...member([]), state: "lost" as const };
  const failed = fencingRecord({ state: "failed", action: "off", reason: publicText`exit code 1` });
  const text = screen(clusterState({ nodes: { lb1: lost }, status: { fencing: [failed] } }), onlySections("nodes"));
  assert.match(
    text,
    /turning off of lb1 by lb2 with fence-lb1 failed at .* \(exit code 1\); if the node is powered off, confirm with: crm node clearstate lb1/,
  );
});

test("a lost node without a fence device suggests manual confirmation", () => {
  const lost = { ...member([]), state: "lost" as const };
  const state = clusterState({ nodes: { lb1: lost }, configuration: configurationWith({ resources: [] }) });
  assert.match(
    screen(state, onlySections("nodes")),
    /no fence device is configured; if the node is powered off, confirm with: crm node clearstate lb1\n/,
  );
});

test("without quorum and without a DC", () => {
  const state = clusterState({ state: { quorate: false, dc: undefined, quorumNote: publicText`1 of 3 votes` } });
  assert.match(screen(state), /\* Current DC: NONE\n/);
  assert.match(screen(state), /\* Quorum: no, 1 of 3 votes\n/);
  const withDc = clusterState({ state: { quorate: false, quorumNote: publicText`1 of 3 votes` } });
  assert.match(screen(withDc), /\* Current DC: lb1 \(version 0\.1\.0\) - partition WITHOUT quorum\n/);
});

test("disabled fencing and a missing fence device are reported in the summary", () => {
  const state = clusterState({
    configuration: configurationWith({ properties: optionsOf({ "stonith-enabled": "false" }) }),
  });
  assert.match(screen(state), /\n {2}\* Fencing: off \(unsafe\)\n/);
  const without = clusterState({ configuration: configurationWith({ resources: [WEB] }) });
  assert.match(screen(without), /\n {2}\* Fencing: .* for a fence device; add one: crm fence add/);
  const nodes = { lb1: member([]), lb2: member([]), lb3: member([]) };
  const empty = clusterState({ configuration: configurationWith({ resources: [] }), nodes });
  assert.match(screen(empty), /\* Fencing: no device \(addresses and proxies need none; /);
});

test("nodes in standby and offline", () => {
  const state = clusterState({
    configuration: configurationWith({ nodes: { lb2: { attributes: optionsOf({ standby: "on" }) } }, resources: [] }),
    nodes: {
      lb1: member([]),
      lb2: member([]),
      lb3: { ...member([]), state: "left" },
    },
  });
  assert.equal(
    screen(state, onlySections("nodes")),
    `Node List:
  * Node lb2: standby
  * Online: [ lb1 ]
  * OFFLINE: [ lb3 ]`,
  );
});

test("maintenance mode is announced", () => {
  const state = clusterState({
    configuration: configurationWith({ properties: optionsOf({ "maintenance-mode": "true" }) }),
  });
  assert.match(
    screen(state),
    /\n\n {14}\*\*\* Resource management is DISABLED \*\*\*\n {2}The cluster will not attempt to start, stop or recover services\n\nNode List:/,
  );
  assert.match(withoutSummary(state), /\* Clone Set: cl-api \[api\] \(maintenance\):/);
});

test("disabled resources are counted and marked", () => {
  const disabled = { "target-role": "Stopped" };
  const state = clusterState({
    configuration: configurationWith({
      resources: [
        { ...WEB, meta: optionsOf(disabled) },
        { kind: "clone", id: "cl-api", child: API, meta: optionsOf(disabled) },
      ],
    }),
    nodes: { lb1: member(stopped(VIP, HAPROXY, API)), lb2: member(stopped(VIP, HAPROXY, API)) },
  });
  assert.match(screen(state), /\* 5 resource instances configured \(5 DISABLED\)/);
  assert.match(screen(state), /Active Resources:\n {2}\* No active resources$/);
  assert.equal(
    screen(state, { ...onlySections("resources"), inactive: true }),
    `Full List of Resources:
  * Resource Group: g-web (disabled):
    * vip	(ocf:heartbeat:IPaddr2):	 Stopped (disabled)
    * haproxy	(ocf:quorate:haproxy):	 Stopped (disabled)
  * Clone Set: cl-api [api] (disabled):
    * Stopped (disabled): [ lb1 lb2 lb3 ]`,
  );
});

const MONITOR_FAILED = record(HAPROXY, "monitor", {
  interval: 10_000,
  callId: 90,
  rc: 7,
  exitReason: "no process",
  lastRcChange: FAILED_AT,
});

function withFailure(failCount: string): ClusterState {
  const attributes = {
    "fail-count-haproxy#monitor_10000": failCount,
    "last-failure-haproxy#monitor_10000": String(FAILED_AT / 1000),
  };
  return clusterState({
    nodes: { lb1: member([...running(FENCE, VIP, HAPROXY, API), MONITOR_FAILED], { attributes }) },
  });
}

test("a failed resource, its failure, and its fail count", () => {
  const shown = { ...onlySections("resources", "failcounts", "failures") };
  assert.equal(
    screen(withFailure("1"), shown),
    `Active Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Started lb1
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Started lb1
    * haproxy	(ocf:quorate:haproxy):	 FAILED lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]

Migration Summary:
  * Node: lb1:
    * haproxy: migration-threshold=3 fail-count=1 last-failure='Sat Nov 21 09:20:30 2026'

Failed Resource Actions:
  * haproxy 10s-interval monitor on lb1 returned 'not running' (no process) at Sat Nov 21 09:20:30 2026 after 20ms`,
  );
});

test("a failure in detail", () => {
  assert.equal(
    screen(withFailure("1"), { ...onlySections("failures"), detail: true }),
    `Failed Resource Actions:
  * haproxy_monitor_10000 on lb1 'not running' (7): call=90, status='complete', exitreason='no process', last-rc-change='Sat Nov 21 09:20:30 2026', queued=0ms, exec=20ms`,
  );
});

test("a degraded resource is shown as started, with the reason among the failed actions", () => {
  const degraded = record(HAPROXY, "monitor", {
    interval: 10_000,
    rc: 190,
    exitReason: "old configuration",
    lastRcChange: FAILED_AT,
  });
  const state = clusterState({ nodes: { lb1: member([...running(FENCE, VIP, HAPROXY, API), degraded]) } });
  assert.match(
    screen(state, onlySections("resources", "failures")),
    /haproxy\t\(ocf:quorate:haproxy\):\t Started lb1\n(.*\n)*\nFailed Resource Actions:\n {2}\* haproxy 10s-interval monitor on lb1 returned 'degraded' \(old configuration\) at [^\n]*$/,
  );
});

test("a resource at its migration threshold is shown as banned, with the ban's expiry", () => {
  assert.match(
    screen(withFailure("3"), onlySections("failures")),
    /Bans Caused by Failures:\n {2}\* haproxy is banned on lb1 until cleanup \(fail-count=3 migration-threshold=3\)$/,
  );
  const expiring = { ...HAPROXY, meta: optionsOf({ "migration-threshold": "3", "failure-timeout": "20min" }) };
  const state = withFailure("3");
  const configuration = configurationWith({ resources: [{ ...WEB, members: [VIP, expiring] }] });
  const timed = { ...state, revision: { ...state.revision, configuration } };
  assert.match(screen(timed, onlySections("failures")), /banned on lb1 until Sat Nov 21 09:40:30 2026 or cleanup/);
});

test("operations that timed out or could not be executed", () => {
  const timedOut = record(VIP, "start", {
    callId: 91,
    outcome: "timed-out",
    rc: 1,
    execMs: 20_000,
    lastRcChange: FAILED_AT,
  });
  const notRun = record(API, "start", { callId: 92, outcome: "not-run", rc: 5, lastRcChange: FAILED_AT });
  const state = clusterState({ nodes: { lb2: member([timedOut, notRun]) } });
  assert.equal(
    screen(state, onlySections("failures")),
    `Failed Resource Actions:
  * api start on lb2 could not be executed (not installed) at Sat Nov 21 09:20:30 2026 after 20ms
  * vip start on lb2 could not be executed (Timed Out) at Sat Nov 21 09:20:30 2026 after 20s

Bans Caused by Failures:
  * api is banned on lb2 until cleanup (start: not installed)`,
  );
});

test("a ban shows the retry that the DC has planned", () => {
  const missing = record(VIP, "start", { rc: 5, callId: 93, lastRcChange: FAILED_AT });
  const attributes = { "failure-retry-at-vip": String(Math.floor(FAILED_AT / 1000) + 4) };
  const state = clusterState({ nodes: { lb2: { ...member([missing]), attributes } } });
  assert.match(
    screen(state, onlySections("failures")),
    /\* vip is banned on lb2 until the next retry at Sat Nov 21 09:20:34 2026 \(start: not installed\)$/,
  );
});

test("a ban from an address conflict shows what it waits for, and its expiry as the next retry", () => {
  const refused = record(VIP, "start", { rc: 1, callId: 93, lastRcChange: FAILED_AT, isAddressConflict: true });
  const attributes = {
    "fail-count-vip#start_0": "INFINITY",
    "last-failure-vip#start_0": String(Math.floor(FAILED_AT / 1000)),
  };
  const operations = { vip_last_failure_0: refused };
  const state = clusterState({ nodes: { lb2: { ...member([]), operations, attributes } } });
  const text = statusText(buildStatusModel(state, FAILED_AT), DEFAULT_DISPLAY).map(plainText).join("\n");
  assert.match(
    text,
    /vip is banned on lb2 until the next retry at Sat Nov 21 09:20:45 2026 \(another host answers for its address\)/,
  );
  const problems = JSON.stringify(findProblems(buildStatusModel(state, FAILED_AT)));
  assert.match(problems, /address conflict: vip on lb2.*the cluster tries again by itself/);
  assert.doesNotMatch(problems, /banned resource|failed resource action/);
});

test("a hard error bans the resource from the node", () => {
  // The wording of an address conflict means nothing.
  const exitReason = "the volume is in use by another host";
  const missing = record(VIP, "start", { rc: 5, callId: 93, lastRcChange: FAILED_AT, exitReason });
  const state = clusterState({ nodes: { lb2: member([missing]) } });
  assert.match(
    screen(state, onlySections("failures")),
    /\* vip is banned on lb2 until cleanup \(start: not installed\)$/,
  );
});

test("pending operations and requests", () => {
  const starting = record(VIP, "start", { outcome: "pending" });
  const state = clusterState({
    nodes: { lb1: member([...stopped(FENCE, VIP, HAPROXY, API), { ...starting, callId: 80 }]) },
    status: { oneShotRequests: [{ kind: "move", resource: "g-web", to: "lb2" }] },
  });
  assert.match(
    screen(state),
    /\* Resource Group: g-web \(1 member inactive\):\n {4}\* vip\t\(ocf:heartbeat:IPaddr2\):\t Starting lb1\n/,
  );
  assert.match(screen(state), /Pending Requests:\n {2}\* move g-web to lb2$/);
});

test("grouping by node lists stopped and partly stopped resources separately", () => {
  const state = clusterState({ nodes: { lb1: member(stopped(FENCE, VIP, HAPROXY, API)) } });
  assert.equal(
    screen(state, { ...onlySections("nodes", "resources"), groupByNode: true, inactive: true }),
    `Node List:
  * Node lb1: online:
    * Resources:
  * Node lb2: online:
    * Resources:
      * api	(ocf:heartbeat:nginx):	 Started
  * Node lb3: online:
    * Resources:

Inactive Resources:
  * fence-lb1	(stonith:fence_ipmilan):	 Stopped
  * Resource Group: g-web:
    * vip	(ocf:heartbeat:IPaddr2):	 Stopped
    * haproxy	(ocf:quorate:haproxy):	 Stopped
  * Clone Set: cl-api [api]:
    * Started: [ lb2 ]
    * Stopped: [ lb1 lb3 ]`,
  );
});

test("the brief display counts resources per agent", () => {
  assert.equal(
    screen(clusterState(), { ...onlySections("resources"), brief: true }),
    `Active Resources:
  * 1/1	(stonith:fence_ipmilan):	Active lb1
  * Resource Group: g-web:
    * 1/1	(ocf:heartbeat:IPaddr2):	Active lb1
    * 1/1	(ocf:quorate:haproxy):	Active lb1
  * Clone Set: cl-api [api]:
    * Started: [ lb1 lb2 ]`,
  );
});

test("proxy backends are read from node attributes, ignoring invalid values", () => {
  const attributes = {
    "servers-up.haproxy.app": "2",
    "servers-down.haproxy.app": "1",
    "servers-up.haproxy.static": "0",
    "servers-down.haproxy.static": "1",
    "servers-up.haproxy.forged": "many",
    "servers-up.haproxy.half": "1",
  };
  const state = clusterState({ nodes: { lb1: member(running(FENCE), { attributes }) } });
  assert.equal(
    screen(state, onlySections("backends")),
    `Proxy Backends:
  * Node: lb1:
    * haproxy.app: 2 of 3 servers up
    * haproxy.static: 0 of 1 server up`,
  );
  assert.match(screen(state), /\n\nProxy Backends:\n/);
});

test("internal node attributes are hidden", () => {
  const attributes = { pingd: "1000", "fail-count-vip#start_0": "1" };
  const configuration = configurationWith({
    nodes: { lb1: { attributes: optionsOf({ standby: "off", rack: "r1" }) } },
  });
  const state = clusterState({ configuration, nodes: { lb1: member(running(FENCE), { attributes }) } });
  assert.equal(
    screen(state, onlySections("attributes")),
    `Node Attributes:
  * Node: lb1:
    * pingd                           	: 1000      
    * rack                            	: r1        `,
  );
});

test("operation history, with and without timing", () => {
  const state = clusterState({ configuration: configurationWith({ resources: [VIP] }) });
  const nodes = {
    lb1: member([record(VIP, "start", { callId: 2 }), record(VIP, "monitor", { callId: 3, interval: 10_000 })]),
  };
  const shown = { ...state, status: { ...state.status, nodes } };
  assert.equal(
    screen(shown, onlySections("operations")),
    `Operations:
  * Node: lb1:
    * vip: migration-threshold=1000000:
      * (2) start
      * (3) monitor: interval="10000ms"`,
  );
  assert.match(
    screen(shown, { ...onlySections("operations"), timing: true }),
    /\* \(3\) monitor: interval="10000ms" last-rc-change="Sat Nov 21 09:00:00 2026" exec-time="20ms" queue-time="0ms" rc=0 \(ok\)$/,
  );
});

test("negative location constraints, and constraints created by move and ban", () => {
  const location = { kind: "location" as const, node: "lb3", role: undefined };
  const configuration = configurationWith({
    constraints: [
      { ...location, id: "l-ban", resource: "cl-api", score: -1_000_000 },
      { ...location, id: "l-web", resource: "g-web", score: 100 },
      { ...location, id: "cli-prefer-g-web", resource: "g-web", score: 1_000_000, until: "2026-11-21T10:00:00Z" },
      {
        ...location,
        id: "cli-ban-cl-api-on-lb3",
        resource: "cl-api",
        score: -1_000_000,
        until: "2026-11-21T09:00:00Z",
      },
    ],
  });
  assert.equal(
    screen(clusterState({ configuration }), { ...onlySections("bans"), banPrefix: "l-" }),
    `Negative Location Constraints:
  * l-ban	prevents cl-api from running on lb3`,
  );
  assert.match(
    screen(clusterState({ configuration }), onlySections("resources")),
    /Move and Ban Constraints:\n {2}\* g-web is pinned to lb3 until Sat Nov 21 10:00:00 2026 \(to remove: crm resource clear g-web\)$/,
  );
});

test("a resource on two nodes", () => {
  const state = clusterState({
    configuration: configurationWith({ resources: [VIP] }),
    nodes: { lb2: member(running(VIP)) },
  });
  assert.match(
    screen(state, onlySections("resources")),
    /\* vip\t\(ocf:heartbeat:IPaddr2\):\t Started \[ lb1 lb2 \]\n/,
  );
});

test("an active resource that is not configured is shown as orphaned", () => {
  const configuration = configurationWith({ resources: [FENCE, WEB] });
  assert.match(
    screen(clusterState({ configuration }), onlySections("resources")),
    /\* api\t\(ocf:heartbeat:nginx\):\t ORPHANED Started \[ lb1 lb2 \]$/,
  );
});

test("the node filter shows one node and its resources", () => {
  assert.equal(
    screen(clusterState(), { ...onlySections("nodes", "resources"), onlyNode: "lb2" }),
    `Node List:
  * Online: [ lb2 ]

Active Resources:
  * Clone Set: cl-api [api]:
    * Started: [ lb2 ]`,
  );
});

test("the resource filter accepts a resource id or a tag", () => {
  const configuration = configurationWith({ tags: [{ id: "web", members: ["haproxy", "cl-api"] }] });
  const shown = (onlyResource: string) =>
    screen(clusterState({ configuration }), { ...onlySections("resources", "operations"), onlyResource });
  assert.match(
    shown("vip"),
    /^Active Resources:\n {2}\* Resource Group: g-web:\n {4}\* vip\t[^\n]* Started lb1\n\nOperations:/,
  );
  assert.doesNotMatch(shown("vip"), /haproxy|api/);
  assert.match(shown("web"), /g-web:\n {4}\* haproxy\t[^\n]*\n {2}\* Clone Set: cl-api/);
  assert.match(shown("api"), /Active Resources:\n {2}\* Clone Set: cl-api \[api\]:\n {4}\* Started: \[ lb1 lb2 \]\n/);
});

test("the detailed display shows node ids and every clone instance", () => {
  const text = screen(clusterState(), { detail: true });
  assert.match(text, /\* Node lb2 \(2\): online\n/);
  assert.match(text, /\* api\t\(ocf:heartbeat:nginx\):\t Started lb2\n {4}\* api\t\(ocf:heartbeat:nginx\):\t Stopped$/);
});

test("an agent's exit reason cannot forge a line or move the cursor", () => {
  const maliciousRecord = record(VIP, "start", { rc: 1, callId: 95, exitReason: "a\n  * Online: [ x ]\u001b[2J" });
  const options = { ...DEFAULT_DISPLAY, ...onlySections("failures") };
  const lines = statusText(buildStatusModel(clusterState({ nodes: { lb2: member([maliciousRecord]) } }), NOW), options);
  assert.equal(lines.length, 2);
  for (const line of lines) {
    assert.doesNotMatch(plainText(line), /\p{Cc}/u);
    assert.equal(colouredText(line).includes("\u001b[2J"), false);
  }
});

test("a new cluster without resources", () => {
  const state = clusterState({
    configuration: configurationWith({ resources: [], properties: [] }),
    nodes: { lb1: member([]), lb2: member([]), lb3: member([]) },
  });
  const fresh = { ...state, revision: { ...state.revision, time: 0, author: "quorated", comment: "" } };
  assert.doesNotMatch(screen(fresh), /Last change/);
  assert.match(
    screen(fresh),
    /0 resource instances configured\n {2}\* Fencing: no device .*\n\nNode List:\n {2}\* Online: \[ lb1 lb2 lb3 \]\n\nActive Resources:\n {2}\* No active resources$/,
  );
});

test("every section can be left out", () => {
  const failing = withFailure("3");
  const configuration = configurationWith({
    properties: optionsOf({ "maintenance-mode": "true" }),
    constraints: [{ kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -1 }],
    nodes: {
      lb1: { attributes: optionsOf({ rack: "r1", "servers-up.haproxy.app": "1", "servers-down.haproxy.app": "0" }) },
    },
  });
  const state = {
    ...failing,
    revision: { ...failing.revision, configuration },
    status: { ...failing.status, fencing: [fencingRecord({ state: "succeeded" })], tickets: { web: REVOKED_TICKET } },
    links: LINKS,
  };
  const all = withSections(DEFAULT_DISPLAY, SECTIONS);
  // These sections are subsumed by the full fencing history and by the operations section.
  const subsumed = ["fencing-failed", "fencing-pending", "failcounts"];
  for (const section of SECTIONS.filter((name) => !subsumed.includes(name))) {
    assert.ok(screen(state, withoutSections(all, [section])).length < screen(state, all).length, section);
  }
});

const LINKS = [
  { peer: "lb2", link: 0, address: "198.18.0.2", up: false, since: FAILED_AT },
  { peer: "lb2", link: 1, address: "198.18.1.2", up: true, since: FAILED_AT },
  { peer: "lb3", link: 0, address: "198.18.0.3", up: false, since: FAILED_AT },
  { peer: "lb3", link: 1, address: "198.18.1.3", up: false, since: FAILED_AT },
];

test("a failed link is listed only if its peer is reachable on another link", () => {
  const text = withoutSummary(clusterState({ state: { links: LINKS } }), onlySections("dc", "links"));
  assert.equal(
    text,
    `Failed Links:
  * link 0 from lb1 to lb2 (198.18.0.2): down since Sat Nov 21 09:20:30 2026; link 1 is still up`,
  );
  assert.doesNotMatch(screen(clusterState({ state: { links: LINKS } }), { onlyNode: "lb3" }), /Failed Links/);
  assert.doesNotMatch(screen(clusterState({ state: { links: LINKS.slice(1, 2) } })), /Failed Links/);
});

test("the link status has the format of corosync-cfgtool -s", () => {
  const two = (host: number) => ({ id: host, addresses: [`198.18.0.${host}`, `198.18.1.${host}`], votes: 1 });
  const nodes = { lb1: two(1), lb2: two(2), lb3: two(3) };
  const { membership } = clusterState();
  assert.deepEqual(ringStatusLines(clusterState({ state: { links: LINKS, membership: { ...membership, nodes } } })), [
    "Local node ID 1, transport quorate",
    "LINK ID 0 udp",
    "\taddr\t= 198.18.0.1",
    "\tstatus:",
    "\t\tnodeid:          1:\tlocalhost",
    "\t\tnodeid:          2:\tdisconnected since Sat Nov 21 09:20:30 2026",
    "\t\tnodeid:          3:\tdisconnected since Sat Nov 21 09:20:30 2026",
    "LINK ID 1 udp",
    "\taddr\t= 198.18.1.1",
    "\tstatus:",
    "\t\tnodeid:          1:\tlocalhost",
    "\t\tnodeid:          2:\tconnected",
    "\t\tnodeid:          3:\tdisconnected since Sat Nov 21 09:20:30 2026",
  ]);
});

test("the waits for absent nodes say when they end", () => {
  const nodes = { lb1: { ...member([]), state: "lost" as const }, lb3: { ...member([]), state: "unseen" as const } };
  const status = { startupWaitUntil: NOW + 12_000, leases: { expired: false, until: NOW + 2500 } };
  const text = screen(clusterState({ nodes, status, state: { dc: "lb2" } }), onlySections("nodes"));
  assert.match(text, /Waiting 12 s more for lb3 to join \(dc-deadtime\)$/m);
  assert.match(text, /Waiting 3 s more for the address leases of lb1, lb3 to expire$/m);
});

test("during an upgrade, the summary shows the DC's version and not that of the reporting node", () => {
  const peers = [{ node: "lb2", version: "0.0.9", clockAheadMs: 0 }];
  assert.match(screen({ ...clusterState({}), dc: "lb2", peers }), /Current DC: lb2 \(version 0\.0\.9\)/);
});
