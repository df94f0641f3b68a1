/** The incidents that `crm why` lists, and their bearing on a suspected change. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { incidentLines } from "../../../../src/cli/crm/resource/recent-incidents.js";
import { hasWorkedAfter } from "../../../../src/cli/crm/resource/suspect.js";
import { FULL_DETAIL } from "../../../../src/cli/crm/resource/why-detail.js";
import type { Incident } from "../../../../src/status/incidents/incident.js";

function incident(kind: Incident["kind"], time: number, title: string, result: string): Incident {
  const details = { summary: `${title}; ${result}`, durationMs: 1500, phases: [], events: [], omittedEvents: 0 };
  return { id: title, kind, time, title, result, severity: "warning", outcome: "recovered", ...details };
}

function shortAnswer(...incidents: Incident[]): string {
  return incidentLines(incidents, 0, { ...FULL_DETAIL, incidents: 1, incidentLength: 90 }).join("\n");
}

test("a short answer has the failover, and not the check that failed during it", () => {
  const title = "front-proxy monitor failed on lb3 (haproxy (pid 254) was suspended by a signal)";
  const failover = incident("resource-failure", 0, title, "front-vip started on lb1; front-proxy started on lb3");
  const checkAt = (time: number) => incident("check-failure", time, "check failed on lb3", "the check passes again");
  assert.match(shortAnswer(failover, checkAt(600)), /front-proxy monitor failed on lb3.*front-vip started on lb1/);
  assert.match(shortAnswer(failover, checkAt(60_000)), /check failed on lb3/);
});

test("a short answer has the failover, and not the view of the node that was cut off", () => {
  const outage = { start: 0, state: "ended", services: ["db"], errorMs: 0, isLowerBound: false } as const;
  const failover = { ...incident("node-loss", 0, "lb2 lost", "fenced; db started on lb1"), outage };
  for (const kind of ["node-loss", "quorum-loss"] as const) {
    const viewAt = (time: number) => incident(kind, time, "lb1 lost", "db stopped on lb2");
    assert.match(shortAnswer(failover, viewAt(130)), /lb2 lost; fenced/);
    assert.match(shortAnswer(failover, viewAt(60_000)), /lb1 lost/);
  }
});

test("a rejected rollout is not called completed", () => {
  const rollout = incident("rollout", 0, "Rollout of /cfg", "rejected: typo");
  assert.match(shortAnswer({ ...rollout, outcome: "completed" }), /rejected: typo$/);
});

test("a change is cleared only if the service has worked for a while after it", () => {
  const later = 360_000;
  assert.ok(hasWorkedAfter(0, later, [{ time: later, outcome: "unresolved" }]));
  assert.ok(hasWorkedAfter(0, later, [{ time: -60_000, outcome: "recovered" }]), "the change was a repair");
  assert.ok(!hasWorkedAfter(0, 30_000, []));
  assert.ok(!hasWorkedAfter(0, later, [{ time: 5000, outcome: "recovered" }]), "a crash loop began with the change");
  assert.ok(!hasWorkedAfter(0, later, [{ time: -1000, outcome: "unresolved" }]));
});
