// Tags: full
/** The messages that faults and planned work cause, from the fault in the simulator to the receiver. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { AlertedCluster, SERVICE } from "./alerted-cluster.js";

const WAIT = "run for=20s";
const FAIL = "health lb-check fails a b c";
const PASS = "health lb-check passes a b c";

function assertMessages(sent: readonly string[], ...expected: readonly RegExp[]): void {
  assert.equal(sent.length, expected.length, sent.join("\n"));
  for (const [index, pattern] of expected.entries()) assert.match(sent[index] ?? "", pattern);
}

test("the loss of the DC is one message about the failover, and its return is one more", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(cluster.run("crash a", WAIT), /WARNING: lb has failed over from a to b: a lost \(no service for/);
  assertMessages(cluster.run("boot a", WAIT), /OK: all is well again$/);
});

test("a failover after a failed check is reported, and the return to the preferred node is not", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(
    cluster.run("run for=60s", "health lb-check fails a", WAIT),
    /WARNING: lb has failed over from a to b: check/,
  );
  assertMessages(cluster.run(PASS, WAIT), /OK: all is well again$/);
});

test("a failover is reported although the service has already returned", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  const sent = cluster.run("health lb-check fails a", "run for=2500ms", PASS, WAIT);
  assertMessages(sent, /WARNING: lb has failed over from a to b/);
  assert.match(cluster.lastText, /Up: 198.18.0.100 on a/);
});

test("a standby that could not take over is a warning", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(cluster.run("precondition lb-vip missing b", WAIT), /WARNING: b cannot take over lb/);
});

test("both sides of a split report it, and one reports its end", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(
    cluster.run("partition a | b c", WAIT).sort(),
    /^a: .*CRITICAL: .*a has no quorum/,
    /^b: .*failed over/,
  );
  assertMessages(cluster.run("heal", WAIT), /OK: /);
});

test("a service that keeps stopping and starting sends a few messages", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  const sent = cluster.run(...Array.from({ length: 8 }, () => [FAIL, "run for=10s", PASS, "run for=40s"]).flat());
  assertMessages(sent, /CRITICAL/, /OK/, /CRITICAL/, /OK/, /CRITICAL/);
});

test("after repeated splits, all is well, and the next outage is reported at once", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.run("partition a | b c", "run for=12s", "heal", WAIT, "partition a | b | c", "run for=12s");
  assertMessages(cluster.run("heal", "run for=30s"), /OK: lb is up again/);
  assertMessages(cluster.run(FAIL, "run for=10s"), /CRITICAL: lb is down/);
});

test("messages wait for their receiver, outlast the DC, and arrive in order", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  for (const node of ["a", "b", "c"]) cluster.unreachableFrom.add(node);
  assertMessages(cluster.run(FAIL, WAIT));
  assert.match(cluster.health("b"), /failing alert: ops on a b c \(a message is waiting\)/);
  assertMessages(cluster.run(PASS, WAIT, "crash a", WAIT));
  cluster.unreachableFrom.clear();
  assertMessages(cluster.run("run for=60s"), /CRITICAL: lb is down.* ago\)$/, /OK: lb is up again/, /failed over/);
  assert.equal(cluster.health("b"), "CLUSTER WARN: offline node: a");
});

test("the end of an outage is reported although all daemons have restarted", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(cluster.run(FAIL, WAIT), /CRITICAL/);
  assertMessages(cluster.run("crash a b c", PASS, "boot a b c", WAIT), /OK: lb is up again$/);
});

test("a node that boots alone waits a minute for the others", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(cluster.run("run for=3s", "crash a b c", "boot a", "run for=50s"));
  assertMessages(cluster.run(WAIT), /CRITICAL: .*a has no quorum/);
});

test("the mail agent with a service reports only that one, by its name or by that of a part", () => {
  const mail = (id: string, service: string) =>
    `alert ${id} /usr/lib/quorate/alert-agents/mail attributes service=${service} to ops`;
  const other = "primitive dns ocf:quorate:vip params ip=198.18.0.53";
  const alerts = [
    mail("by-name", "lb"),
    mail("by-part", "lb-vip"),
    mail("other", "dns"),
    "alert old /srv/pacemaker.sh",
  ];
  const cluster = new AlertedCluster("a b c", [...SERVICE, other, ...alerts]);
  assertMessages(cluster.run(FAIL, WAIT), /CRITICAL: lb is down/, /CRITICAL: lb is down/);
});

const PAIR = [...SERVICE.slice(1), "property two-node-mode=availability"];
const PLANNED_WORK = [
  [
    "crm node standby a",
    "health lb-check fails a",
    WAIT,
    "health lb-check passes a",
    "run for=3s",
    "crm node online a",
  ],
  ["shutdown a", WAIT, "crash a", "health lb-check fails a", "boot a", WAIT, "health lb-check passes a"],
  ["crm resource ban lb-vip a", WAIT, "crm resource clear lb-vip"],
  ["crm configure property maintenance-mode=true", WAIT, "crm configure property maintenance-mode=false"],
  ["upgrade a down=5s", WAIT],
  ["crm node standby b", "run for=2s", "crash b", WAIT, "boot b", "run for=5s", "crm node online b"],
];

for (const [nodes, configuration] of [
  ["a b c", SERVICE],
  ["a b two_node", PAIR],
] as const) {
  test(`planned work on ${nodes} sends nothing, and a stop of the service only a notice`, () => {
    const cluster = new AlertedCluster(nodes, configuration);
    for (const steps of PLANNED_WORK) assert.deepEqual(cluster.run(...steps, "run for=12s"), [], steps[0]);
    assertMessages(cluster.run("crm resource stop lb-vip", WAIT), /NOTICE: lb is disabled/);
    assertMessages(cluster.run("crm resource start lb-vip", WAIT), /OK: lb is up again/);
  });
}

test("work on one node does not hide a fault of another", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  assertMessages(
    cluster.run("crm node standby c", "health lb-check fails b", WAIT),
    /WARNING: failing check: lb-check on b/,
  );
});

const DISABLED_DB =
  "primitive db ocf:heartbeat:Dummy meta target-role=Stopped op start timeout=60s op monitor interval=2s";

test("a first start is no outage while it lasts, but a slow restart is", () => {
  const cluster = new AlertedCluster("a b c", [...SERVICE, DISABLED_DB]);
  const start = ["op-slow db start takes=40s times=2", "crm resource start db", "run for=70s"];
  assert.doesNotMatch(cluster.run(...start).join(), /CRITICAL/);
  assertMessages(cluster.run("crm resource restart db", "run for=30s"), /CRITICAL: db is down/);
});

test("a first start that times out is an outage", () => {
  const cluster = new AlertedCluster("a b c", [...SERVICE, DISABLED_DB]);
  assert.doesNotMatch(
    cluster.run("op-hang db start times=9", "crm resource start db", "run for=55s").join(),
    /CRITICAL/,
  );
  assertMessages(cluster.run(WAIT), /CRITICAL: db is down/);
});
