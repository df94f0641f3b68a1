// Tags: full
/** Incidents found in the journals of simulated clusters. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";
import type { EntryGroup } from "../../../../src/status/incidents/incident.js";
import { findIncidents, type Incident } from "../../../../src/status/incidents/incidents.js";
import { timedActions } from "../../../../src/status/incidents/phases.js";
import { worldAfter } from "../../core/node/simulated-cluster.js";

const FENCE = "primitive fence-all stonith:fence_sim";
const DB = ["primitive db ocf:test:Dummy op monitor interval=10s", "location l db 100: gamma"];
const VIP = ["primitive vip ocf:quorate:vip meta requires=lease allow-migrate=false", "location l vip 100: gamma"];
const PROXIES = ["primitive proxy ocf:test:Dummy op monitor interval=1s", "clone proxies proxy"];

function journalAfter(configuration: readonly string[], steps: readonly string[]): readonly JournalEntry[] {
  return worldAfter(configuration, steps).journalOf("beta");
}

/** Oldest first, without the start of the cluster. */
function incidentsAfter(configuration: readonly string[], ...steps: readonly string[]): Incident[] {
  return findIncidents(journalAfter(configuration, steps)).reverse().slice(1);
}

function outline({ kind, severity, outcome, summary }: Incident): string {
  return `${kind} ${severity} ${outcome}: ${summary}`;
}

/** In simulated tenths of a second since the incident began. */
function timeline(incident: Incident | undefined): string[] {
  const offset = (time: number) => Math.round((time - (incident?.time ?? 0)) / 100);
  return (incident?.phases ?? []).map(
    ({ label, start, end, state }) => `${offset(start)}-${end === undefined ? "" : offset(end)} ${label}: ${state}`,
  );
}

test("a power cut is one incident with detection, fencing and start", () => {
  const incidents = incidentsAfter([FENCE, ...DB], "crash gamma", "run until=idle");
  assert.deepEqual(incidents.map(outline), ["node-loss critical recovered: gamma lost; fenced; db started on beta"]);
  assert.deepEqual(timeline(incidents[0]), [
    "0-10 Detect loss of gamma: done",
    "10-21 Fence gamma: done",
    "21-22 Start db on beta: done",
  ]);
  assert.equal(Math.round((incidents[0]?.durationMs ?? 0) / 100), 22);
});

test("an incident keeps its id while it develops, and any part of a journal can be read", () => {
  const journal = journalAfter([FENCE, ...DB], ["crash gamma", "run until=idle"]);
  const [ongoing] = findIncidents(journal.slice(0, journal.findIndex(({ event }) => event.kind === "fencing") + 1));
  assert.equal(ongoing && outline(ongoing), "node-loss critical ongoing: gamma lost; fencing");
  assert.deepEqual(timeline(ongoing), ["0-10 Detect loss of gamma: done", "10- Fence gamma: running"]);
  assert.equal(ongoing?.id, findIncidents(journal)[0]?.id);
  for (let index = 0; index <= journal.length; index++) {
    for (const incidents of [findIncidents(journal.slice(index)), findIncidents(journal.slice(0, index))]) {
      assert.equal(new Set(incidents.map(({ id }) => id)).size, incidents.length);
      assert.deepEqual(JSON.parse(JSON.stringify(incidents)), incidents);
    }
  }
});

test("a leased address waits for its lease, and not for a slow fence device", () => {
  const incidents = incidentsAfter([FENCE, ...VIP], "fence-device fence-all hangs", "crash gamma", "run for=5s");
  assert.deepEqual(timeline(incidents[0]), [
    "0-10 Detect loss of gamma: done",
    "10-10 Wait for lease expiry: done",
    "10- Fence gamma: running",
    "10-11 Start vip on beta: done",
  ]);
  assert.deepEqual(incidentsAfter(VIP, "crash gamma", "run for=5s").map(outline), [
    "node-loss critical recovered: gamma lost; lease expired; vip started on alpha",
  ]);
});

test("the loss of a node without leased addresses has no lease phase, also if it was the DC", () => {
  assert.deepEqual(incidentsAfter([FENCE, ...VIP], "crash alpha", "run for=10s").map(outline), [
    "node-loss critical recovered: alpha lost; fenced; fence-all started on beta",
  ]);
});

test("fencing that fails leaves the incident unresolved", () => {
  assert.deepEqual(
    incidentsAfter([FENCE, ...DB], "fence-device fence-all fails", "crash gamma", "run for=6s").map(outline),
    ["node-loss critical unresolved: gamma lost; fencing failed"],
  );
});

test("a resource failure includes its recovery", () => {
  assert.deepEqual(incidentsAfter([FENCE, ...DB], "kill-resource db on gamma", "run until=idle").map(outline), [
    "resource-failure warning recovered: db monitor failed on gamma (not running); db started on gamma",
  ]);
});

test("a monitor that fails as part of another incident is named in its summary", () => {
  const journal = journalAfter([FENCE, ...DB], ["kill-resource db on gamma", "run until=idle"]);
  const start = journal.find(({ event }) => event.kind === "decided" && event.summary.length > 0);
  assert.ok(start);
  const adopted = journal.map((entry) => (entry.event.kind === "operation" ? { ...entry, cause: start.id } : entry));
  const incidents = findIncidents(adopted);
  assert.ok(incidents.every(({ kind }) => kind !== "resource-failure"));
  assert.match(incidents.map(outline).join("\n"), /db monitor failed on gamma \(not running\)/);
});

test("a loss of quorum is unresolved until the minority has rejoined", () => {
  const configuration = [
    "primitive vip ocf:quorate:vip meta requires=lease allow-migrate=false",
    "location l vip 100: beta",
  ];
  const steps = ["partition beta | alpha gamma", "run for=5s"];
  const summary = "alpha, gamma lost; no quorum on beta; vip stopped on beta";
  assert.deepEqual(incidentsAfter(configuration, ...steps).map(outline), [
    `quorum-loss critical unresolved: ${summary}`,
  ]);
  const healed = incidentsAfter(configuration, ...steps, "heal", "run until=idle");
  assert.deepEqual(healed.filter(({ kind }) => kind === "quorum-loss").map(outline), [
    `quorum-loss critical recovered: ${summary}; quorum regained`,
  ]);
});

test("a move is a planned change, and a command that moves nothing is no incident", () => {
  const configuration = [FENCE, "primitive db ocf:test:Dummy meta resource-stickiness=100"];
  const steps = ["crm configure property stonith-timeout=30s", "run until=idle", "crm resource move db gamma"];
  assert.deepEqual(incidentsAfter(configuration, ...steps, "run until=idle").map(outline), [
    "planned-change info completed: root: move db to gamma; db started on gamma",
  ]);
});

test("the operations of clone instances end", () => {
  const [incident] = incidentsAfter([FENCE, ...PROXIES], "crm node standby gamma", "run until=idle");
  assert.deepEqual(timeline(incident), ["0-1 Stop proxy on gamma: done"]);
});

test("a start ends even if the next transition has renumbered its instance", () => {
  const start = { operation: "start", interval: 0, node: "alpha" };
  const events = [
    ...["proxy:2", "proxy:0"].map((resource) => ({ kind: "ordered", actions: [{ ...start, resource }] })),
    { kind: "operation", ...start, resource: "proxy", outcome: "complete", rc: 0, expectedRc: 0 },
  ];
  const entries = events.map((event, time) => ({ id: { view: { epoch: 1, node: "alpha" } }, time, event }));
  const actions = timedActions({ entries } as unknown as EntryGroup);
  assert.deepEqual(
    actions.map(({ state }) => state),
    ["done", "done"],
  );
});

test("a rollout has a phase for validation and for each node, and names the step that failed", () => {
  const steps = ["v1", "invalid", "unhealthy"].flatMap((text) => [
    `crm file push ${text} proxy /cfg=${text}`,
    "run until=idle",
  ]);
  const incidents = incidentsAfter([FENCE, ...PROXIES], ...steps);
  assert.deepEqual(
    incidents.map(({ severity, result, phases }) => [
      severity,
      result.split(":")[0],
      ...phases.map(({ state }) => state),
    ]),
    [
      ["info", "installed on every online node", "done", "done", "done", "done"],
      ["warning", "rejected", "failed"],
      ["warning", "rolled back", "done", "failed"],
    ],
  );
});

const CHECKED = [
  "primitive vip ocf:quorate:vip meta requires=lease",
  "primitive app ocf:quorate:check params target=http://127.0.0.1:8080/ interval=1s fall=3",
  "clone apps app",
  "location needs-app vip rule -inf: not_defined app or app eq 0",
  "location l vip 100: gamma",
];

function repeat(count: number, ...steps: readonly string[]): string[] {
  return Array.from({ length: count }, () => steps).flat();
}

test("a failed check is an incident whose outage begins with the first failed attempt", () => {
  const incidents = incidentsAfter(
    CHECKED,
    "health app fails gamma",
    "run for=5s",
    "health app passes gamma",
    "run for=5s",
  );
  assert.deepEqual(incidents.map(outline), [
    "check-failure warning recovered: check app failed on gamma (simulated failure); vip started on alpha; the check passes again",
    "planned-change info completed: check app passes on gamma; vip migrated to gamma",
  ]);
  assert.equal(Math.round((incidents[0]?.outage?.totalMs ?? 0) / 1000), 2);
});

test("a check that fails on a standby is a warning without an outage", () => {
  const steps = ["health app fails beta", "run for=5s"];
  const incidents = incidentsAfter(CHECKED, ...steps);
  assert.deepEqual(incidents.map(outline), [
    "check-failure warning unresolved: check app failed on beta (simulated failure)",
  ]);
  assert.equal(incidents.find(({ kind }) => kind === "check-failure")?.outage, undefined);
  assert.equal(incidentsAfter(CHECKED, ...steps, "health app passes beta", "run for=5s")[0]?.outcome, "recovered");
});

for (const step of [
  "crm node standby alpha",
  `config\n  ${CHECKED[0]}\n  ${CHECKED[4]}`,
  "crash alpha",
  "shutdown alpha",
])
  test(`the failure of a check ends with "${step.split("\n")[0]}"`, () => {
    const incidents = incidentsAfter(CHECKED, "health app fails alpha", "run for=10s", step, "run for=10s");
    assert.deepEqual(incidents.filter(({ kind }) => kind === "check-failure").map(outline), [
      "check-failure warning recovered: check app failed on alpha (simulated failure); the check no longer runs there",
    ]);
    assert.deepEqual(incidents.filter(({ outcome }) => ["ongoing", "unresolved"].includes(outcome)).map(outline), []);
  });

test("a check that only the promoted role needs is no failure of a service that uses any instance", () => {
  const configuration = [
    ...CHECKED.filter((line) => !line.includes("rule")),
    "primitive db ocf:test:Stateful meta requires=quorum",
    "clone dbs db meta promotable=true",
    "location primary dbs rule role=Promoted -inf: app ne 1",
    "colocation reader inf: vip dbs",
    "location away dbs rule role=Promoted -inf: #uname eq gamma",
  ];
  const steps = ["health app fails gamma", "run for=10s", "crm node standby gamma", "run for=10s"];
  const incidents = incidentsAfter(configuration, ...steps);
  assert.equal(incidents.find(({ kind }) => kind === "check-failure")?.outage, undefined);
  assert.match(incidents.at(-1)?.result ?? "", /vip migrated to/);
});

test("a check that fails everywhere is one incident, which lasts until the service is back", () => {
  const steps = ["health app fails alpha beta gamma", "run for=40s"];
  assert.deepEqual(
    incidentsAfter(CHECKED, ...steps).map(({ severity, outage }) => [severity, outage?.state]),
    [["critical", "ongoing"]],
  );
  const [incident, ...others] = incidentsAfter(CHECKED, ...steps, "health app passes beta", "run for=5s");
  assert.deepEqual([incident?.outcome, incident?.result, others], ["recovered", "vip started on beta", []]);
});

test("a flapping check adds no incidents", () => {
  const flap = ["health app fails gamma", "run for=4s", "health app passes gamma", "run for=3s"];
  assert.deepEqual(
    incidentsAfter(CHECKED, ...repeat(4, ...flap)).map(({ title }) => title),
    ["check app failed 4 times on gamma (simulated failure)", "check app passes on gamma"],
  );
});

test("a crash loop is one incident, which closes when the service has been up for a while", () => {
  const configuration = [FENCE, "primitive db ocf:test:Dummy op monitor interval=1s", "location l db 100: gamma"];
  const crash = ["kill-resource db on gamma", "run for=2s"];
  assert.deepEqual(incidentsAfter(configuration, ...repeat(4, ...crash), "run for=35s", ...crash).map(outline), [
    "resource-failure warning recovered: db failed 4 times on gamma (not running); db started on gamma",
    "resource-failure warning recovered: db monitor failed on gamma (not running); db started on gamma",
  ]);
});

test("an incident ends with an operation that outlives its transition", () => {
  const steps = ["op-slow db stop takes=5s", "crm node standby gamma", "run for=1s", "crm resource restart fence-all"];
  const outcomes = incidentsAfter([FENCE, ...DB], ...steps, "run until=idle").map(({ outcome }) => outcome);
  assert.deepEqual(new Set(outcomes), new Set(["completed"]));
});

test("a recovery stays one incident if the fenced node rejoins during a start", () => {
  const group = ["primitive disk ocf:test:Dummy", ...DB, "group service disk db"];
  const steps = ["op-slow disk start takes=15s", "crash gamma", "run for=4s", "boot gamma", "run until=idle"];
  const incidents = incidentsAfter([FENCE, "rsc_defaults resource-stickiness=1000", ...group], ...steps);
  assert.deepEqual(incidents.map(outline), [
    "node-loss critical recovered: gamma lost; fenced; disk, db started on beta",
    "node-join info completed: gamma joined",
  ]);
});

test("a move that an agent's attribute causes is not blamed on root", () => {
  const configuration = [...VIP, "location online vip rule -inf: link eq 0"];
  const [incident] = incidentsAfter(configuration, "attribute gamma link 0", "run until=idle");
  assert.equal(incident?.title, "Attribute link changed on gamma");
});

for (const earlier of [
  ["attribute beta load 1", "run for=5s"],
  ["attribute beta load 1"],
  ["crm configure property stonith-timeout=30s", "run for=5s"],
])
  test(`a shutdown is the cause of its move after "${earlier.join(", ")}"`, () => {
    const incidents = incidentsAfter(VIP, ...earlier, "shutdown gamma", "run until=idle");
    assert.deepEqual(incidents.map(outline), ["node-shutdown info completed: gamma shut down; vip started on alpha"]);
  });

const REPAIRS = {
  "a failed start of a clone instance": {
    fault: ["op-fail proxy start rc=1 times=1", "kill-resource proxy on gamma"],
    repair: "crm resource cleanup proxy",
  },
  "failed fencing": { fault: ["fence-device fence-all fails", "crash gamma"], repair: "boot gamma" },
};

test("deleting a failed resource ends its incident, also if it is not a service", () => {
  const { fault } = REPAIRS["a failed start of a clone instance"];
  const [incident] = incidentsAfter([FENCE, ...PROXIES], ...fault, "run for=6s", `config\n  ${FENCE}`, "run for=5s");
  assert.equal(incident?.outcome, "completed");
});

for (const [name, { fault, repair }] of Object.entries(REPAIRS))
  test(`${name} is unresolved until "${repair}"`, () => {
    const steps = [...fault, "run for=6s"];
    assert.equal(incidentsAfter([FENCE, ...PROXIES], ...steps)[0]?.outcome, "unresolved");
    const [incident] = incidentsAfter([FENCE, ...PROXIES], ...steps, repair, "run for=10s");
    assert.equal(incident?.outcome, "recovered");
    assert.ok((incident.durationMs ?? 0) > 5000);
  });

for (const [state, ...steps] of [
  ["unknown", "cut alpha->beta", "cut gamma->beta"],
  ["unknown", "shutdown beta", "run for=5s", "partition beta | alpha gamma", "restart beta"],
  ["ongoing", "shutdown alpha", "run for=5s", "shutdown gamma"],
])
  test(`the former holder's outage is ${state} after "${steps.join(", ")}"`, () => {
    const incidents = incidentsAfter([...VIP, "location here vip 200: beta"], ...steps, "run for=10s");
    const states = incidents.flatMap(({ outage }) => (outage && outage.state !== "ended" ? outage.state : []));
    assert.deepEqual(states, [state]);
  });

test("a failure after a recovery is a new incident if it is of another kind, or follows a cleanup", () => {
  const kill = "kill-resource proxy on gamma";
  const countAfter = (...steps: string[]) =>
    incidentsAfter([FENCE, ...PROXIES], kill, "run for=10s", ...steps, "run for=5s").filter(
      ({ kind }) => kind === "resource-failure",
    ).length;
  assert.equal(countAfter(kill), 1);
  assert.equal(countAfter("op-fail proxy monitor rc=1 times=1"), 2);
  assert.equal(countAfter("crm resource cleanup proxy", "run for=2s", kill), 2);
});

test("a pulled cable is named when the node is back, and its incident absorbs no later shutdown", () => {
  const pull = ["link-down gamma 0", "run for=9s", "link-up gamma 0", "run for=10s"];
  const before = incidentsAfter([...VIP, ...PROXIES, "rsc_defaults requires=nothing"], ...pull).map(outline);
  assert.match(before.join("\n"), /gamma lost the carrier/);
  const after = incidentsAfter(
    [...VIP, ...PROXIES, "rsc_defaults requires=nothing"],
    ...pull,
    "shutdown alpha",
    "run for=5s",
  );
  assert.deepEqual(after.slice(0, before.length).map(outline), before);
});

test("a failed check without an outage lasts until it passes, even if the cluster has started something", () => {
  for (const node of ["beta", "gamma"]) {
    const steps = [`health app fails ${node}`, "run for=20s"];
    // A service that has never worked has no reports, and so no outage.
    const failureAfter = (...more: string[]) =>
      findIncidents(journalAfter(CHECKED, [...steps, ...more]).filter(({ event }) => event.kind !== "serving")).find(
        ({ kind }) => kind === "check-failure",
      );
    assert.equal(failureAfter()?.outcome, "unresolved");
    const ended = failureAfter(`health app passes ${node}`, "run for=5s");
    assert.equal(ended?.outcome, "recovered");
    assert.ok((ended.durationMs ?? 0) >= 19_000);
  }
});
