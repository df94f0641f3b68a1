// Tags: full
/** The outages that the journal shows, compared with what the clients of a simulated cluster saw. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { parseScenario } from "../../../../sim/scenario/syntax.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import { findAvailability, findOutages, totalOutageMs } from "../../../../src/status/incidents/availability.js";
import { findIncidents, type Incident } from "../../../../src/status/incidents/incidents.js";
import { describeOutcome } from "../../../../src/status/incidents/outcome-text.js";

const TOKEN_MS = 1000;
const SAMPLE_MS = 10;
const LOAD_BALANCER = [
  "primitive vip ocf:quorate:vip meta requires=lease resource-stickiness=1000 op monitor interval=2s",
  "primitive proxy ocf:test:Dummy meta requires=nothing op monitor interval=2s",
  "clone proxies proxy",
  "colocation vip-with-proxy inf: vip proxies",
  "location l vip 100: gamma",
];
const DATABASE = [
  "primitive fence-all stonith:fence_sim",
  "primitive db ocf:test:Dummy meta resource-stickiness=1000 op monitor interval=8s",
  "location l db 100: gamma",
];

/** Runs the steps, while a client that needs `parts` on one node counts the time in which it is not served. */
function observe(configuration: readonly string[], parts: readonly string[], steps: readonly string[]) {
  const scenario = new Scenario(productionCore, "events");
  const run = (lines: readonly string[]) => {
    for (const { verb, words, body } of parseScenario(lines.join("\n")))
      runVerb(scenario, verb, words, body, readConfiguration);
  };
  const config = configuration.map((line) => `  ${line}`);
  run([`cluster alpha beta gamma token=${TOKEN_MS}ms boot=never`, "config", ...config, "run until=idle", "run for=1s"]);
  const { world } = scenario;
  let clientMs = 0;
  const sample = () => {
    const isReached = (node: string) => !parts.includes("vip") || world.segment.server("vip") === node;
    if (!world.machines.some(({ name, resources }) => isReached(name) && parts.every((id) => resources.answers(id))))
      clientMs += SAMPLE_MS;
    world.queue.after(SAMPLE_MS, sample);
  };
  sample();
  run([...steps, "run for=25s"]);
  const journal = world.journalOf("beta");
  const incidents = findIncidents(journal).filter(({ outage }) => outage);
  return { clientMs, journal, incidents };
}

function assertAgrees({ clientMs, journal, incidents }: ReturnType<typeof observe>): void {
  const shownMs = incidents.reduce((sum, { outage }) => sum + (outage?.totalMs ?? Number.POSITIVE_INFINITY), 0);
  assert.ok(Math.abs(shownMs - clientMs) <= TOKEN_MS, `shown: ${shownMs} ms; seen by the client: ${clientMs} ms`);
  assert.equal(Math.round(totalOutageMs(findOutages(journal).outages, 0)), Math.round(shownMs));
}

function outline(incident: Incident): string {
  return `${incident.title}: ${describeOutcome(incident, 0).replace(/[\d.]+ m?s/, "T")}`;
}

const FAULTS: Readonly<Record<string, readonly string[]>> = {
  "a power cut": ["crash gamma"],
  "a loss of quorum that includes the holder": [
    "crash alpha",
    "run for=3s",
    "crash gamma",
    "run for=15s",
    "boot gamma",
  ],
  "a loss of quorum around the holder": ["crash alpha beta", "run for=15s", "boot beta"],
  "a partition that cuts off the holder": ["partition gamma | alpha beta", "run for=10s", "heal"],
  "a partition that cuts off another node": ["partition beta | alpha gamma", "run for=10s", "heal"],
  "a frozen daemon": ["freeze gamma", "run for=10s", "thaw gamma"],
  "a killed daemon": ["kill gamma", "run for=2s", "restart gamma"],
  "an announced restart": ["upgrade gamma down=8s"],
  "a clean shutdown": ["shutdown gamma"],
  standby: ["crm node standby gamma"],
  "standby of all nodes": [
    ...["alpha", "beta", "gamma"].map((node) => `crm node standby ${node}`),
    "run for=20s",
    "crm node online beta",
  ],
};

for (const [name, steps] of Object.entries(FAULTS))
  test(`the outage of a load balancer is right after ${name}`, () =>
    assertAgrees(observe(LOAD_BALANCER, ["vip", "proxy"], steps)));

test("an outage spans slow fencing and a failed start", () => {
  const steps = ["fence-device fence-all takes=4s", "op-fail db start rc=1 times=1", "crash gamma"];
  const observed = observe(DATABASE, ["db"], steps);
  assert.ok(observed.clientMs > 4000);
  assertAgrees(observed);
});

test("a fault that only a monitor notices is dated to within half an interval", () => {
  for (const delay of ["1s", "4s", "7s"]) {
    const { clientMs, incidents } = observe(DATABASE, ["db"], [`run for=${delay}`, "kill-resource db on gamma silent"]);
    const { totalMs = 0, errorMs = 0 } = incidents[0]?.outage ?? {};
    assert.equal(errorMs, 4000);
    assert.ok(Math.abs(totalMs - clientMs) <= errorMs + 200, `shown: ${totalMs} ms; seen: ${clientMs} ms`);
  }
});

test("a resource that outlives its daemon has no outage", () => {
  assert.deepEqual(observe(DATABASE, ["db"], ["kill gamma", "run for=2s", "restart gamma"]).incidents, []);
});

test("a disabled service has no outage, and disabling it ends one", () => {
  const stopAndStart = ["crm resource stop db", "run for=20s", "crm resource start db"];
  assert.deepEqual(observe(DATABASE, ["db"], stopAndStart).incidents, []);
  const steps = ["fence-device fence-all fails", "crash gamma", "run for=5s", "crm resource stop db"];
  assert.equal(Math.round((observe(DATABASE, ["db"], steps).incidents[0]?.outage?.totalMs ?? 0) / 1000), 5);
  const [failure] = observe(
    DATABASE,
    ["db"],
    ["op-fail db start rc=1 times=99", "kill-resource db on gamma", "run for=20s", "crm resource stop db"],
  ).incidents;
  assert.equal(failure?.outcome, "completed");
  assert.match(failure.summary, /disabled or removed while down$/);
});

test("the loss of all servers is an outage, and the loss of one backend of two is not", () => {
  const set = (backend: string, up: number) =>
    [`servers-up.proxy.${backend} ${up}`, `servers-down.proxy.${backend} ${2 - up}`].map(
      (each) => `attribute gamma ${each}`,
    );
  const steps = [...set("api", 2), ...set("web", 0), "run for=5s", ...set("api", 0), "run for=8s", ...set("web", 1)];
  const { incidents } = observe(LOAD_BALANCER, [], steps);
  assert.deepEqual(incidents.map(outline), [
    "vip down: all servers behind proxy are down: recovered, no service for T",
  ]);
  assert.equal(Math.round((incidents[0]?.outage?.totalMs ?? 0) / 1000), 8);
});

test("a node without quorum does not claim to know about a service on an unreachable node", () => {
  const { incidents, journal } = observe(LOAD_BALANCER, [], ["partition beta | alpha gamma"]);
  const [availability] = findAvailability(journal, Number.MAX_SAFE_INTEGER);
  assert.deepEqual([availability?.outageMs, availability?.unknownSince], [0, incidents[0]?.outage?.start]);
  assert.deepEqual(incidents.map(outline), [
    "alpha, gamma lost; no quorum on beta: unresolved, service unknown from here",
  ]);
});

test("after a power failure of all nodes, the outage is a lower bound", () => {
  const steps = ["run for=3s", "crash alpha beta gamma", "run for=20s", "boot alpha beta"];
  assert.deepEqual(observe(LOAD_BALANCER, [], steps).incidents.map(outline), [
    "vip down: gamma went down while no other node was watching: recovered, no service for at least T",
  ]);
});

test("the loss of a node's servers and the move that follows are one incident", () => {
  const set = (node: string, up: number) => [
    `attribute ${node} servers-up.proxy.web ${up}`,
    `attribute ${node} servers-down.proxy.web ${2 - up}`,
  ];
  const { journal } = observe(
    LOAD_BALANCER,
    [],
    [...set("alpha", 2), ...set("gamma", 2), "run for=40s", ...set("gamma", 0)],
  );
  assert.deepEqual(
    findIncidents(journal)
      .slice(0, -1)
      .map(({ summary }) => summary),
    ["vip down on gamma: all servers behind proxy are down; vip started on alpha"],
  );
});

test("a machine that boots soon after a power cut does not shorten its outage", () => {
  const { journal } = observe(LOAD_BALANCER, ["vip", "proxy"], ["crash gamma"]);
  const loss = journal.find(({ event }) => event.kind === "view" && event.lost.includes("gamma"));
  assert.ok(loss);
  const event = { kind: "awaited", peer: "gamma", forMs: 3000, announced: false } as const;
  const withReset = [...journal, { ...loss, time: loss.time + 1600, event }];
  assert.deepEqual(findOutages(withReset), findOutages(journal));
  assert.doesNotMatch(JSON.stringify(findIncidents(withReset)), /exited/);
  assert.match(JSON.stringify(findIncidents(withReset)), /gamma closed its connections, as after .* a reboot/);
});

test("a node that is lost just after a service has moved to it has the outage", () => {
  const configuration = [
    "primitive vip ocf:quorate:vip",
    "primitive unit ocf:test:Dummy meta requires=quorum",
    "group app vip unit meta resource-stickiness=100",
  ];
  for (const delay of ["100ms", "400ms"]) {
    const observed = observe(
      configuration,
      ["vip", "unit"],
      ["crm resource move app gamma", `run for=${delay}`, "crash gamma"],
    );
    assertAgrees(observed);
    const loss = observed.incidents.find(({ kind }) => kind === "node-loss");
    assert.equal(Math.round((loss?.outage?.totalMs ?? 0) / TOKEN_MS), 1, delay);
  }
});
