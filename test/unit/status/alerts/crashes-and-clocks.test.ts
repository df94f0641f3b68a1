// Tags: full
/** The messages and the history after the crash of a daemon, and with clocks that differ or are set. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findChanges } from "../../../../src/status/changes.js";
import { findAvailability } from "../../../../src/status/incidents/availability.js";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";
import { AlertedCluster, SERVICE } from "./alerted-cluster.js";

const WAIT = "run for=20s";
const CORRECT = ["clock a wall=0s", "clock b wall=0s", "clock c wall=0s"];

function start(nodes = "a b c"): AlertedCluster {
  const mode = nodes.includes("two_node") ? ["property two-node-mode=availability"] : [];
  const cluster = new AlertedCluster(nodes, [...mode, ...SERVICE]);
  cluster.run("run for=2s");
  return cluster;
}

function history(cluster: AlertedCluster): string {
  const { journal, now } = cluster.history("a");
  return findChanges(journal, now)
    .map(({ text }) => text)
    .join("\n");
}

function assertOnce(sent: readonly string[], pattern: RegExp): void {
  assert.equal(sent.filter((each) => pattern.test(each)).length, 1, sent.join("\n"));
}

for (const [nodes, node, downtime] of [
  ["a b c", "a", "300ms"],
  ["a b c", "b", "2s"],
  ["a b two_node", "a", "2s"],
  ["a b two_node", "b", "300ms"],
] as const)
  test(`cluster ${nodes}: a daemon on ${node} that is back after ${downtime} has crashed`, () => {
    const cluster = start(nodes);
    const sent = cluster.run(`kill ${node}`, `run for=${downtime}`, `restart ${node}`, WAIT);
    assertOnce(sent, new RegExp(`WARNING: quorated on ${node} crashed`));
    assert.match(history(cluster), /\nquorated on . crashed or was killed, and has restarted \(recovered.*\)$/);
    assert.doesNotMatch(history(cluster), /^. (joined|lost)/m);
  });

test("a crash that outlasts the lease is one incident, and its message has the service and the outage", () => {
  const cluster = new AlertedCluster("a b c", [
    "primitive fence stonith:fence_dummy params pcmk_host_list=a,b,c",
    "primitive vip ocf:quorate:vip params ip=198.18.0.100",
    "primitive unit ocf:heartbeat:Dummy op monitor interval=2s",
    "group db vip unit",
    "location db-prefer db 100: a",
  ]);
  const sent = cluster.run(WAIT, "kill a", "run for=3s", "restart a", WAIT);
  assertOnce(sent, /WARNING: quorated on a crashed .*; db was interrupted \(no service for/);
  assert.doesNotMatch(history(cluster), /a lost/);
});

test("the crash of a single node's daemon explains its outage", () => {
  const sent = start("a").run("kill a", "run for=12s", "restart a", WAIT);
  assertOnce(sent, /WARNING: quorated on a crashed .*no service for/);
});

for (const nodes of ["a b c", "a b two_node"])
  test(`cluster ${nodes}: a daemon that restarts too late causes a failover`, () => {
    const cluster = start(nodes);
    assertOnce(cluster.run("kill a", WAIT), /WARNING: lb has failed over from a to b: a lost/);
    const sent = cluster.run("restart a", WAIT);
    assert.match(cluster.lastText, /quorated on a crashed/);
    assert.doesNotMatch(sent.join("\n"), /failed over/);
  });

for (const [name, steps] of Object.entries({
  differ: ["clock a wall=-1h", "clock b wall=1h"],
  "are all ahead": ["clock a wall=2h", "clock b wall=2h", "clock c wall=2h"],
  "are all behind": ["clock a wall=-2h", "clock b wall=-2h", "clock c wall=-2h"],
}))
  test(`each failover is reported once with its outage, while the clocks ${name} and after their correction`, () => {
    const cluster = start();
    const first = cluster.run(...steps, "run for=1s", "crash a", "run for=10s", "boot a", "run for=10s");
    const second = cluster.run(...CORRECT, "run for=1s", "health lb-check fails a", "run for=30s");
    assertOnce([...first, ...second], /failed over from a to b: a lost \(no service for 1\.\d s\)/);
    assertOnce(second, /failed over from a to b: check .* \(no service for 1\.\d s\)/);
    assert.match(history(cluster), /a lost.*\na joined.*\ncheck lb-check failed on a.*$/);
    assert.doesNotMatch(history(cluster), /crashed/, "a boot is no crash");
    const { journal, now } = cluster.history("a");
    const [newest] = findIncidents(journal);
    assert.ok(newest && Math.abs(now - 30_000 - newest.time) < 2000, "an incident has the time of day");
    assert.ok((newest.durationMs ?? 0) > 0 && (newest.durationMs ?? 0) < 3000);
    const [{ outageMs = 0, spanMs = 0 } = {}] = findAvailability(journal, now);
    assert.ok(outageMs > 2000 && outageMs < 3000 && spanMs > 50_000 && spanMs < 70_000, `${outageMs} of ${spanMs}`);
  });

test("an outage keeps its length if the clocks are set during it", () => {
  const cluster = start();
  cluster.run("health lb-check fails a b c", "run for=5s", "clock a wall=2h", "clock b wall=-2h", "run for=5s");
  cluster.run("health lb-check passes a b c", "run for=5s");
  assert.match(history(cluster), /no service for 1[01]\.\d s/);
});
