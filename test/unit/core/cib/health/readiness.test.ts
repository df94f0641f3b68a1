import assert from "node:assert/strict";
import { test } from "node:test";
import type { AgentName } from "../../../../../src/core/cib/configuration.js";
import { mayExplainFailure } from "../../../../../src/core/cib/health/readiness.js";
import { hasEnded } from "../../../../../src/core/node/readiness/explained-failures.js";

const heartbeat = (type: string): AgentName => ({ class: "ocf", provider: "heartbeat", type });
const quorate = (type: string): AgentName => ({ class: "ocf", provider: "quorate", type });
const unit = (type: string): AgentName => ({ class: "systemd", type });

const CASES: readonly (readonly [dependency: AgentName, dependent: AgentName, reason: string, explains: boolean])[] = [
  [quorate("vip"), heartbeat("Route"), "Gateway address 198.18.1.1 is unreachable.", true],
  [heartbeat("IPaddr2"), heartbeat("IPsrcaddr"), "", true],
  [quorate("haproxy"), heartbeat("anything"), "connection refused", true],
  [quorate("vip"), heartbeat("apache"), "Setup problem: couldn't find command: wget", false],
  [quorate("vip"), quorate("haproxy"), "cannot bind port 80", false],
  [heartbeat("Filesystem"), quorate("haproxy"), "the file /srv/haproxy.cfg does not exist", true],
  [heartbeat("Filesystem"), unit("postgresql"), "postgresql.service is masked", false],
  [heartbeat("Filesystem"), heartbeat("IPaddr2"), "Invalid interface name [eth1]", false],
  [unit("pppoe"), heartbeat("IPaddr2"), "Invalid interface name [ppp0]", true],
  [unit("pppoe"), quorate("routed-vip"), "add 'protocol direct { ipv4; interface \"lo\"; }' to bird.conf", false],
];

for (const [dependency, dependent, reason, explains] of CASES) {
  test(`an absent ${dependency.type} ${explains ? "explains" : "does not explain"} "${reason}" of ${dependent.type}`, () => {
    assert.equal(mayExplainFailure(dependency, dependent, { isReadyAction: false, reason }), explains);
  });
}

test("an absent address explains the failure of another provider's ready action only if it is about the network", () => {
  const explains = (reason: string) =>
    mayExplainFailure(quorate("vip"), heartbeat("x"), { isReadyAction: true, reason });
  assert.deepEqual(["198.18.1.2 is not configured", "the licence has expired"].map(explains), [true, false]);
});

test("an absent address never explains the failure of a unit, whatever the unit is called", () => {
  const failure = { isReadyAction: true, reason: "bind9.service is masked" };
  assert.equal(mayExplainFailure(quorate("vip"), unit("bind9"), failure), false);
});

test("our address agents report a missing interface as data", () => {
  const explains = (dependency: AgentName, lacksInterface: boolean) =>
    mayExplainFailure(dependency, quorate("vip"), { isReadyAction: true, reason: "", lacksInterface });
  for (const dependency of [unit("pppoe"), heartbeat("anything"), quorate("vip")])
    assert.deepEqual([explains(dependency, true), explains(dependency, false)], [true, false]);
  assert.equal(explains(quorate("haproxy"), true), false);
});

test("a test that only awaits a dependency ends a problem, and is none itself", () => {
  const timedOut = { state: "warning", since: 0, reason: "the readiness test did not finish" } as const;
  const awaiting = { state: "warning", since: 0, reason: "", awaits: ["fs"] } as const;
  assert.equal(hasEnded(timedOut, awaiting), true);
  assert.equal(hasEnded(awaiting, undefined), false);
});
