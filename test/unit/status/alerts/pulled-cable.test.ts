// Tags: full
/** What the status, the alerts and the history say when a node's only cable is pulled, and plugged in again. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";
import { AlertedCluster, SERVICE } from "./alerted-cluster.js";

const WAIT = "run for=20s";

/** Returns a pair without a gateway, in which `holder` has `vip` and `app`, and `peer` has `api`. */
function startPair(holder: string, peer: string): AlertedCluster {
  const cluster = new AlertedCluster("a b two_node", [
    "property two-node-mode=availability",
    "rsc_defaults resource-stickiness=1000",
    "primitive vip ocf:quorate:vip params ip=198.18.0.80 op monitor interval=1s",
    "primitive api ocf:quorate:vip params ip=198.18.0.81 op monitor interval=1s",
    "primitive app-vip ocf:quorate:vip params ip=198.18.0.82 op monitor interval=1s",
    "primitive app-unit systemd:app meta requires=quorum op monitor interval=10s",
    "group app app-vip app-unit",
    `location vip-first vip 100: ${holder}`,
    `location app-first app 100: ${holder}`,
    `location api-first api 100: ${peer}`,
  ]);
  cluster.run("no-gateway", WAIT);
  return cluster;
}

const ADDRESSES = ["vip", "api", "app-vip"];

/** Returns the messages that arrive during `wait`. The agent of an address fails without a carrier. */
function unplug(cluster: AlertedCluster, node: string, held: readonly string[], wait = WAIT): string[] {
  cluster.unreachableFrom.add(node);
  return cluster.run(
    `link-down ${node} 0`,
    `carrier lost ${node}`,
    ...ADDRESSES.map((id) => `precondition ${id} missing ${node}`),
    ...held.map((id) => `kill-resource ${id} on ${node}`),
    wait,
  );
}

function plugIn(cluster: AlertedCluster, ...nodes: readonly string[]): string[] {
  cluster.unreachableFrom.clear();
  return cluster.run(
    ...nodes.flatMap((node) => [`link-up ${node} 0`, `carrier ok ${node}`]),
    "run for=1s",
    ...ADDRESSES.map((id) => `precondition ${id} met ${nodes.join(" ")}`),
    "run for=40s",
  );
}

function history(cluster: AlertedCluster): string {
  return findIncidents(cluster.history("a").journal)
    .map(({ summary, outcome }) => `${summary} (${outcome})`)
    .join("\n");
}

// The merged journal has the side of a before that of b.
for (const [holder, peer] of [
  ["a", "b"],
  ["b", "a"],
] as const)
  describe(`the cable of ${holder} is pulled while ${peer} serves the clients`, () => {
    let during: string[];
    let health: string;
    let after: string[];
    let cluster: AlertedCluster;
    before(() => {
      cluster = startPair(holder, peer);
      during = unplug(cluster, holder, ["vip", "app-vip"]);
      health = cluster.health(holder);
      after = plugIn(cluster, holder);
    });

    test("the isolated node does not claim an outage", () => {
      assert.match(health, /CRIT: not running in this partition: vip/);
      assert.match(after[0] ?? "", /CRITICAL: .*the state of vip is unknown: . has lost its network link, and cannot/);
      assert.doesNotMatch(after.join("\n"), /is down/);
    });

    test("its late message says that the split has ended", () => {
      assert.match(after[0] ?? "", /CRITICAL: from a split that has ended: /);
      assert.match(after.at(-1) ?? "", /OK: /);
    });

    test("the failover is reported once", () => {
      assert.match(
        during.join("\n"),
        new RegExp(`WARNING: vip has failed over from ${holder} to ${peer}: ${holder} lost`),
      );
      assert.doesNotMatch(after.join("\n"), /failed over|restarted/);
      assert.match(history(cluster), new RegExp(`^${holder} lost; .*started on ${peer}.*\\(recovered\\)$`, "m"));
    });

    test("no incident remains unresolved", () => {
      assert.match(cluster.health(holder), /CLUSTER OK/);
      assert.doesNotMatch(history(cluster), /unresolved/);
    });
  });

test("the failover is reported once if the other cable is pulled soon after the first", () => {
  const cluster = startPair("a", "b");
  unplug(cluster, "a", ["vip", "app-vip"], "run for=8s");
  cluster.unreachableFrom.clear();
  cluster.run("link-up a 0", "carrier ok a", ...ADDRESSES.map((id) => `precondition ${id} met a`), "run for=10s");
  unplug(cluster, "b", ADDRESSES);
  plugIn(cluster, "b");
  assert.doesNotMatch(cluster.lastText, /failed over|restarted/);
  assert.match(history(cluster), /^b lost; .*started on a/m);
});

test("an incident remains unresolved if the other side does not run the resource either", () => {
  const cluster = startPair("a", "b");
  unplug(cluster, "a", ["vip", "app-vip"]);
  cluster.run("precondition api missing b", "kill-resource api on b", WAIT, "link-up a 0", "carrier ok a", WAIT);
  assert.match(history(cluster), /^app-vip monitor failed on a.*api start failed.*\(unresolved\)/m);
});

test("if both nodes were cut off, the alarms of both arrive", () => {
  const cluster = startPair("a", "b");
  unplug(cluster, "a", ["vip", "app-vip"]);
  unplug(cluster, "b", ADDRESSES);
  const sent = plugIn(cluster, "a", "b").join("\n");
  for (const node of ["a", "b"])
    assert.match(sent, new RegExp(`CRITICAL: .*unknown: ${node} has lost its network link`));
});

test("an outage that outlasts the split gets an alarm of its own", () => {
  const cluster = startPair("b", "a");
  unplug(cluster, "b", ["vip", "app-vip"]);
  cluster.unreachableFrom.clear();
  const sent = cluster.run("link-up b 0", "precondition vip missing a", "kill-resource vip on a", WAIT);
  assert.match(sent.at(-1) ?? "", /CRITICAL: vip is down/);
});

test("a node without a link knows of the outage if its peer has shut down", () => {
  const cluster = startPair("a", "b");
  cluster.run("shutdown b", WAIT);
  unplug(cluster, "a", ADDRESSES);
  assert.match(plugIn(cluster, "a")[0] ?? "", /CRITICAL: vip is down/);
});

const PROXY = [
  "property two-node-mode=availability",
  "primitive vip ocf:quorate:vip params ip=198.18.0.80 op monitor interval=1s",
  "location first vip 100: a",
  "primitive proxy ocf:quorate:haproxy op monitor interval=10s",
  "clone proxies proxy",
  "colocation with-proxy inf: vip proxies",
];
const LOSE_SERVERS = ["attribute a servers-up.proxy.web 0", "attribute a servers-down.proxy.web 2"];

test("a node that has lost its peer and its gateway does not take the loss of its servers for an outage", () => {
  const cluster = new AlertedCluster("a b two_node", PROXY);
  const sent = cluster.run("partition a | b", "segment detach a", "run for=5s", ...LOSE_SERVERS, WAIT).join("\n");
  assert.match(sent, /a: .*CRITICAL: the state of vip is unknown: a cannot ping its gateway/);
  assert.doesNotMatch(sent, /is down/);
});

test("a warning from a split that has ended is no alarm", () => {
  const cluster = new AlertedCluster("a b two_node", PROXY);
  unplug(cluster, "a", ["vip"]);
  cluster.run(...LOSE_SERVERS, "run for=30s");
  assert.match(plugIn(cluster, "a").join("\n"), /WARNING: from a split that has ended: no server up: proxy.web on a/);
});

test("the late message of a node without quorum says that the split has ended", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.unreachableFrom.add("a");
  cluster.run("partition a | b c", WAIT);
  assert.match(cluster.run("heal", WAIT)[0] ?? "", /CRITICAL: from a split that has ended: .*a has no quorum/);
});
