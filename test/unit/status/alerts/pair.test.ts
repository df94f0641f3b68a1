// Tags: full
/** Where a pair cannot know whether clients are served, the status, the alerts and the history all say so. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findAvailability } from "../../../../src/status/incidents/availability.js";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";
import { describeOutcome } from "../../../../src/status/incidents/outcome-text.js";
import { AlertedCluster } from "./alerted-cluster.js";

const ADDRESS = [
  "primitive vip ocf:quorate:vip params ip=198.18.0.80 meta resource-stickiness=1000",
  "location first vip 100: a",
];
const PROXY = [
  ...ADDRESS,
  "primitive proxy ocf:quorate:haproxy op monitor interval=10s",
  "clone proxies proxy",
  "colocation with-proxy inf: vip proxies",
];

/** Returns a pair in which `a` holds the address. */
function startPair(service = PROXY): AlertedCluster {
  const cluster = new AlertedCluster("a b two_node", ["property two-node-mode=availability", ...service]);
  cluster.run("listen 80", "run for=20s");
  return cluster;
}

/** Returns the outcomes of the incidents with an outage, oldest first. */
function outages(cluster: AlertedCluster, node: string): string {
  const { journal, now } = cluster.history(node);
  return findIncidents(journal)
    .flatMap((incident) => (incident.outage ? describeOutcome(incident, now) : []))
    .reverse()
    .join("; ");
}

function isAvailabilityExact(cluster: AlertedCluster, node: string): boolean {
  const { journal, now } = cluster.history(node);
  return findAvailability(journal, now).every(({ isExact }) => isExact);
}

test("a failed probe is no certain outage while the holder answers connections", () => {
  const cluster = startPair();
  const [alert] = cluster.run("ports busy a", "ports blocked a", "run for=40s");
  assert.match(alert ?? "", /CRITICAL: the state of vip is unknown: port 80 .* but a still answers connections/);
  assert.match(cluster.lastText, /try the address from a client; if that works, check the firewall of the other node/);
  assert.match(cluster.health("b"), /CRIT: service unknown: vip \(port 80 of 198.18.0.80 cannot be reached/);
  assert.equal(outages(cluster, "b"), "unresolved, service unknown from here");
  cluster.run("ports open a", "run for=15s");
  assert.match(cluster.health("b"), /OK/);
  assert.match(outages(cluster, "b"), /^recovered, service unknown for [34]\d\.\d s$/);
  assert.equal(isAvailabilityExact(cluster, "b"), false);
});

test("a holder that answers nobody is down, also after a doubt", () => {
  const cluster = startPair();
  assert.match(cluster.run("ports blocked a b", "run for=40s")[0] ?? "", /CRITICAL: vip is down/);
  assert.match(outages(cluster, "b"), /^unresolved, no service for [^,]* so far$/);
  cluster.run("ports busy a", "run for=20s");
  assert.match(cluster.health("b"), /CRIT: service unknown/);
  cluster.run("ports open a", "ports blocked a", "run for=20s");
  assert.match(cluster.health("b"), /CRIT: service down/);
  cluster.run("ports open a b", "run for=15s");
  assert.match(outages(cluster, "b"), /^recovered, no service for (5\d\.\d s|1 min.*), unknown for [12]\d\.\d s$/);
});

test("a missing listener is an outage, whatever the holder seems to answer", () => {
  const cluster = startPair();
  cluster.run("ports busy a", "ports deaf a b", "run for=40s");
  assert.match(cluster.health("b"), /CRIT: service down: vip \(nothing listens/);
});

test("a third node confirms an outage", () => {
  const cluster = new AlertedCluster("a b c", PROXY);
  cluster.run("listen 80", "run for=20s", "ports busy a", "ports blocked a", "run for=40s");
  assert.match(cluster.health("b"), /CRIT: service down/);
});

test("if neither node reaches another host, either may be cut off", () => {
  const cluster = startPair();
  cluster.run("no-gateway", "run for=10s", "segment detach a b", "run for=40s");
  assert.match(cluster.health("b"), /CRIT: service unknown: vip .* neither node reaches any host in that network/);
  assert.equal(outages(cluster, "b"), "unresolved, service unknown from here");
});

for (const [name, fault, repair] of [
  ["firewalled", "ports blocked b", "ports open b"],
  ["cut off", "segment detach b", "segment attach b"],
] as const)
  test(`a failover to a survivor that is ${name} is no recovery until a probe passes`, () => {
    const cluster = startPair();
    cluster.run("no-gateway", "run for=10s", fault, "run for=60s");
    const alerts = cluster.run("crash a", "run for=40s").join("\n");
    assert.match(alerts, /CRITICAL: the state of vip is unknown: b has taken over, but probably does not serve/);
    assert.doesNotMatch(alerts + cluster.lastText, /no service for/);
    assert.match(cluster.health("b"), /CRIT: service unknown: vip/);
    assert.equal(outages(cluster, "b"), "unresolved, service unknown from here");
    cluster.run(repair, "boot a", "run for=30s");
    assert.match(cluster.health("b"), /OK/);
    assert.match(outages(cluster, "b"), /^recovered, no service for 1\.\d s, unknown for [34]\d\.\d s$/);
  });

test("the return of the other node is no recovery either", () => {
  const cluster = startPair();
  cluster.run("ports blocked b", "run for=60s", "crash a", "run for=40s", "ports blocked a", "boot a");
  for (let second = 0; second < 20; second++) {
    cluster.run("run for=1s");
    assert.match(cluster.health("b"), /CRIT.*service (unknown|down)/);
  }
  assert.match(outages(cluster, "b"), /^unresolved, no service for [^;]* so far, unknown for 4\d\.\d s$/);
});

test("a cleanup ends the doubt about a survivor", () => {
  const cluster = startPair();
  cluster.run("ports blocked b", "run for=60s", "crash a", "run for=40s", "crm resource cleanup vip", "run for=10s");
  assert.doesNotMatch(cluster.health("b"), /CRIT/);
  assert.match(outages(cluster, "b"), /^recovered, no service for 1\.\d s, unknown for [34]\d\.\d s$/);
});

test("a failover to a survivor without a known fault is a recovery", () => {
  const cluster = startPair();
  cluster.run("crash a", "run for=40s");
  assert.doesNotMatch(cluster.health("b"), /CRIT/);
  assert.match(outages(cluster, "b"), /^recovered, no service for 1\.\d s$/);
  assert.equal(isAvailabilityExact(cluster, "b"), true);
});

for (const [name, service] of Object.entries({
  "a proxy": PROXY,
  "a unit": [...ADDRESS, "primitive app systemd:app meta requires=quorum op monitor interval=10s", "group web vip app"],
}))
  test(`the standby of ${name} counts no outage while its peer answers in a split`, () => {
    const cluster = startPair(service);
    const alerts = cluster.run("partition a | b", "run for=30s").join("\n");
    assert.match(alerts, /b: .* the state of \w+ is unknown: the other node, or another host, answers for vip/);
    assert.equal(outages(cluster, "b"), "unresolved, service unknown from here");
    cluster.run("heal", "run for=15s");
    assert.equal(outages(cluster, "b"), "");
  });

test("an outage in a split counts from when the peer falls silent", () => {
  const cluster = startPair();
  cluster.run("partition a | b", "run for=30s", "op-slow vip start takes=5s on b", "crash a", "run for=30s");
  assert.match(outages(cluster, "b"), /^recovered, no service for [45]\.\d s, unknown for 3\d\.\d s$/);
});

test("an outage that the holder has reported in a split is certain after the split", () => {
  const cluster = startPair();
  const failProxies = ["a", "b"].flatMap((node) => [
    `attribute ${node} servers-up.proxy.web 0`,
    `attribute ${node} servers-down.proxy.web 2`,
  ]);
  cluster.run("partition a | b", "run for=10s", ...failProxies, "run for=30s", "heal", "run for=15s");
  assert.match(outages(cluster, "b"), /^unresolved, no service for [^,;]* so far$/);
});
