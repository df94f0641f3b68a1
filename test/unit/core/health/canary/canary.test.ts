import assert from "node:assert/strict";
import { test } from "node:test";
import { advanceCanary, type Canary, SAMPLE_INTERVAL_MS } from "../../../../../src/core/health/canary/canary.js";
import type { CanaryPlan } from "../../../../../src/core/health/canary/plan.js";
import type { Sample } from "../../../../../src/core/health/canary/sample.js";
import {
  EMPTY_SURVEY,
  type SurveyedBackend,
  type SurveyedCertificate,
  type SurveyedReply,
  type Upstream,
} from "../../../../../src/core/health/survey/survey.js";

const address = "198.18.0.100";
const PLAN: CanaryPlan = {
  resources: ["proxy"],
  services: ["vip"],
  servers: [],
  addresses: [],
  addressResources: ["vip"],
  probedPorts: [{ address, port: 80 }],
  checks: [],
  portChecks: [],
  commandChecks: [],
  checkDelayMs: 0,
};

const listeners = (...ports: number[]) => ({ listeners: ports.map((port) => ({ address, port })) });
const backends = (states: Record<string, SurveyedBackend["state"]>) => ({
  backends: Object.entries(states).map(([backend, state]) => ({ resource: "proxy", backend, state })),
});
const reply = (grade: SurveyedReply["grade"], host?: string) => ({
  replies: [{ address, port: 80, scheme: "http", grade, description: grade, ...(host && { host }) } as const],
});
const site = (grade: SurveyedReply["grade"], ...hosts: string[]) => ({ ...reply(grade, "shop.example"), hosts });
/** Returns the counters after one request per millisecond, of which these shares are errors. */
const traffic = (total: number, { denied = 0, rejected = 0, failed = 0 }) => ({
  frontends: [
    {
      resource: "proxy",
      frontend: "web",
      total,
      denied: denied * total,
      rejected: rejected * total,
      failed: failed * total,
    },
  ],
});
const upstream = (endpoint: string, state: Upstream["state"]) => ({
  upstreams: [{ resource: "proxy", backend: "app", endpoint, state }],
});
const modes = (byBackend: Record<string, "tcp" | "http">): Partial<Sample> => {
  const routes = Object.entries(byBackend).map(([backend, mode]) => ({
    backend,
    isHttp: mode === "http",
    isConditional: false,
  }));
  const protocol = routes.some(({ isHttp }) => isHttp) ? "http" : "tcp";
  return { ports: [{ address, port: 80, protocol, paths: [], hostPatterns: [], routes }] };
};
const deadEnd = (backend: string, routes: number, state: SurveyedBackend["state"] = "empty"): Partial<Sample> => {
  const all = backends({ app: "up", api: "up", [backend]: state }).backends;
  return { backends: all, allBackends: all, deadEnds: [{ resource: "proxy", backend, routes }] };
};
const CERTIFICATE = {
  address,
  port: 443,
  names: ["shop.example"],
  validFrom: -2,
  validTo: 1,
  isSelfSigned: false,
  issuer: "CA",
  hasChain: true,
};
const shows = (...changes: Partial<SurveyedCertificate>[]) => ({
  certificates: changes.map((each) => ({ ...CERTIFICATE, ...each })),
});
const FAILING_CHECK = {
  faults: [
    { kind: "check", subject: { kind: "resource", id: "web" }, resource: "web", reason: "", lags: true } as const,
  ],
};
const APP_DOWN = backends({ app: "empty", api: "up" });
const SOUND: Sample = {
  ...EMPTY_SURVEY,
  ...listeners(80, 8404),
  ...backends({ app: "up", api: "up" }),
  ...reply("served"),
  ...traffic(0, {}),
  hasAllHosts: true,
  allBackends: [],
  deadEnds: [],
  time: 0,
  reporting: ["proxy"],
  faults: [],
};

/** `ageMs` is the time since the last reload, and `clockMs` that since the test began. */
type World = (moment: { isNew: boolean; ageMs: number; clockMs: number }) => Partial<Sample> | false;

/** Returns `passed` and the causes of the skipped tests, or the kind of the first loss. */
function run(world: World, settings: Partial<Canary> = {}, isHolder = false): string | undefined {
  let canary: Canary = {
    plan: PLAN,
    isRollback: false,
    testsTraffic: true,
    intended: [],
    attempt: 1,
    phase: { kind: "baseline" },
    ...settings,
  };
  let reloadedAt = -Infinity;
  let phaseAt = 0;
  for (let clockMs = 0; clockMs < 600_000; clockMs += SAMPLE_INTERVAL_MS) {
    const { phase } = canary;
    if (phase.kind === "passed") return ["passed", ...phase.skippedTests.map(({ cause }) => cause)].join(" ");
    if (phase.kind === "failed") return phase.losses[0]?.kind;
    const sample = { ...SOUND, ...world({ isNew: phase.kind === "new-files", ageMs: clockMs - reloadedAt, clockMs }) };
    canary = advanceCanary(canary, { sample, elapsedMs: clockMs - phaseAt, node: { attributes: {} }, isHolder });
    if (canary.phase.kind === phase.kind) continue;
    phaseAt = clockMs;
    if (canary.phase.kind !== "baseline") reloadedAt = clockMs;
  }
  return "unfinished";
}

const EDITS: [name: string, before: Partial<Sample>, after: Partial<Sample>, outcome: string][] = [
  ["empties a backend", {}, APP_DOWN, "backend"],
  ["leaves only backups", {}, backends({ app: "backup-only", api: "up" }), "backend"],
  ["deletes all servers of a backend", {}, backends({ app: "serverless", api: "up" }), "backend"],
  ["renames a backend and breaks it", {}, backends({ shop: "empty", api: "up" }), "backend"],
  ["disables everything", {}, backends({ app: "disabled", api: "disabled" }), "backend"],
  ["drops a listener", {}, listeners(80), "listener"],
  ["denies everybody", {}, reply("rejected"), "reply"],
  ["turns 404 into 503", reply("rejected"), reply("failed"), "reply"],
  [
    "drops TLS where the address got 503",
    { ...reply("failed"), ...shows({}) },
    { ...reply("broken"), failedHandshakes: [{ address, port: 443 }] },
    "reply",
  ],
  ["turns 502 into no HTTP reply", reply("failed"), reply("broken"), "passed"],
  ["turns a TCP port into HTTP", modes({ db: "tcp" }), modes({ web: "http" }), "protocol"],
  [
    "turns one backend of a TCP port into HTTP",
    modes({ a: "tcp", b: "tcp" }),
    modes({ a: "tcp", b: "http" }),
    "protocol",
  ],
  ["adds an HTTP backend to a TCP port", modes({ a: "tcp" }), modes({ a: "tcp", b: "http" }), "passed"],
  ["turns an HTTP port into TCP, which serves the same", modes({ a: "http" }), modes({ a: "tcp" }), "passed"],
  ["tells a mode that was unknown", modes({}), modes({ a: "http" }), "passed"],
  ["routes to a new empty backend", {}, deadEnd("next", 1), "backend"],
  ["adds a route to an empty backend", deadEnd("next", 1), deadEnd("next", 2), "backend"],
  ["keeps the routes to an empty backend", deadEnd("next", 2), deadEnd("next", 2), "passed"],
  ["renames an empty backend", deadEnd("old", 1), deadEnd("next", 1), "passed"],
  ["disables a backend in use", {}, deadEnd("api", 1, "disabled"), "passed"],
  ["routes to an optional backend", {}, { ...deadEnd("next", 1), ...backends({ app: "up", api: "up" }) }, "passed"],
  ["misspells a site", site("served", "shop.example"), site("failed", "shpo.example"), "site"],
  ["sends a site to the default one", site("served", "shop.example"), site("served", "shpo.example"), "site"],
  ["hides its sites", site("served", "shop.example"), { ...site("served"), hasAllHosts: false }, "passed"],
  ["mistypes an upstream", upstream("web:80", "open"), upstream("web:8", "closed"), "server"],
  ["keeps a dead upstream", upstream("web:80", "closed"), upstream("web:80", "closed"), "passed"],
  ["drops a UDP listener", { udpListeners: [{ address, port: 53 }] }, {}, "listener"],
  ["breaks a TLS handshake", shows({}), { failedHandshakes: [{ address, port: 443 }] }, "reply"],
  ["shows the certificate of another name", shows({}), shows({ names: ["blog.example"] }), "certificate"],
  ["shows an expired certificate", shows({}), shows({ validTo: -1 }), "certificate"],
  ["omits the chain", shows({}), shows({ hasChain: false }), "certificate"],
  ["renews a certificate as a wildcard", shows({}), shows({ names: ["*.example"], validTo: 9 }), "passed"],
  ["replaces a placeholder", shows({ isSelfSigned: true }), shows({ names: ["blog.example"] }), "passed"],
  ["adds a default certificate", shows({}), shows({ names: ["a.example"] }, { host: "shop.example" }), "passed"],
  ["fails a check", {}, FAILING_CHECK, "check"],
  ["sets a tiny maxconn", {}, { limits: [{ resource: "proxy", section: "global", limit: 1 }] }, "limit"],
  ["renames a backend", {}, backends({ shop: "up", api: "up" }), "passed"],
  ["removes a backend", {}, backends({ api: "up" }), "passed"],
  ["disables one backend", {}, backends({ app: "disabled", api: "up" }), "passed"],
  ["adds a backend that is not deployed yet", {}, backends({ app: "up", api: "up", next: "empty" }), "passed"],
  ["keeps an empty backend", APP_DOWN, APP_DOWN, "passed"],
  ["keeps a failing check", FAILING_CHECK, FAILING_CHECK, "passed"],
  ["retires a site", site("served", "shop.example"), site("failed"), "site"],
  ["denies unknown sites", {}, { ...reply("rejected"), hosts: ["shop.example"] }, "passed"],
  ["corrects a mistyped port", listeners(81), listeners(80), "passed"],
];

for (const [name, before, after, outcome] of EDITS)
  test(`a file that ${name}: ${outcome}`, () =>
    assert.equal(
      run(({ isNew }) => (isNew ? after : before)),
      outcome,
    ));

test("clients cannot fail a certificate, but the node's own observations can", () => {
  const outcomes = (world: World) =>
    [true, false].map((testsTraffic) => run((moment) => moment.isNew && world(moment), { testsTraffic }, true));
  for (const count of ["rejected", "denied", "failed"])
    assert.deepEqual(
      outcomes(({ ageMs }) => traffic(ageMs, { [count]: 1 })),
      ["traffic", "passed"],
    );
  const full = { limits: [{ resource: "proxy", section: "global", limit: 9 }], ...reply("failed"), ...FAILING_CHECK };
  assert.deepEqual(
    outcomes(() => full),
    ["limit", "passed"],
  );
  assert.deepEqual(
    outcomes(() => reply("broken")),
    ["reply", "reply"],
  );
  assert.deepEqual(
    outcomes(() => APP_DOWN),
    ["backend", "backend"],
  );
});

test("a proxy without statistics has lost nothing, but the test waits for them", () => {
  const silent = { reporting: [], backends: [], frontends: [] };
  assert.equal(
    run(({ isNew }) => isNew && silent),
    "passed",
  );
  assert.equal(
    run(({ isNew, ageMs }) => isNew && (ageMs < 20_000 ? silent : APP_DOWN)),
    "backend",
  );
});

test("the backends of an HAProxy count as tested only if it has reported them with both versions", () => {
  const agent = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
  const outcome = (world: World) => run(world, { plan: { ...PLAN, servers: [{ resource: "proxy", agent }] } });
  const silent = { reporting: [], backends: [] };
  assert.equal(
    outcome(({ isNew }) => isNew && silent),
    "passed no-statistics",
  );
  assert.equal(
    outcome(({ isNew }) => !isNew && silent),
    "passed no-statistics",
  );
  assert.equal(
    outcome(() => silent),
    "passed no-statistics",
  );
  assert.equal(
    outcome(({ isNew }) => isNew && backends({ app: "untested" })),
    "passed pending-checks",
  );
  assert.equal(
    outcome(({ isNew, ageMs }) => isNew && ageMs < 20_000 && silent),
    "passed",
  );
  assert.equal(
    outcome(() => ({ reporting: [] })),
    "passed",
    "the monitor has reported them",
  );
});

test("a rollback may drop a port, unless the address probe expects it", () => {
  assert.equal(
    run(({ isNew }) => isNew && listeners(80), { isRollback: true }),
    "passed",
  );
  assert.equal(
    run(({ isNew }) => isNew && listeners(8404), { isRollback: true }),
    "listener",
  );
});

test("a rollback may return a port to HTTP, unless it then gives errors", () => {
  const outcome = (grade: SurveyedReply["grade"]) =>
    run(
      ({ isNew }) => (isNew ? { ...modes({ a: "http" }), ...reply(grade) } : { ...modes({ a: "tcp" }), replies: [] }),
      { isRollback: true },
    );
  assert.deepEqual([outcome("served"), outcome("failed")], ["passed", "protocol"]);
});

test("a new backend has some seconds to resolve the names of its servers", () => {
  assert.equal(
    run(({ isNew, ageMs }) => isNew && ageMs < 4000 && deadEnd("next", 1)),
    "passed",
  );
});

test("a backend that fails by itself, for a while or for good, does not fail the file", () => {
  for (const endMs of [3000, Infinity])
    assert.equal(
      run(({ clockMs }) => clockMs > 0 && clockMs < endMs && APP_DOWN),
      "passed",
    );
});

test("a redeployment does not hide a mistake", () => {
  assert.equal(
    run(({ isNew, clockMs }) => (isNew || (clockMs > 0 && clockMs < 3000)) && APP_DOWN),
    "backend",
  );
});

test("a backend that is empty after every reload does not block all files", () => {
  assert.equal(
    run(({ ageMs }) => ageMs < 4000 && APP_DOWN),
    "passed",
  );
});

test("the test waits for the proxy's first checks, and for the service's own", () => {
  assert.equal(
    run(({ isNew, ageMs }) => isNew && (ageMs < 30_000 ? backends({ app: "untested" }) : APP_DOWN)),
    "backend",
  );
  const lagging: World = ({ isNew, ageMs }) => (isNew ? ageMs > 4000 : ageMs < 4000) && FAILING_CHECK;
  assert.equal(run(lagging, { plan: { ...PLAN, checkDelayMs: 5000 } }), "check");
});

test("every other request failing is a loss, but a single one is not", () => {
  assert.equal(
    run(({ isNew, ageMs }) => isNew && ageMs % (2 * SAMPLE_INTERVAL_MS) === 0 && reply("failed")),
    "reply",
  );
  assert.equal(
    run(({ isNew, ageMs }) => isNew && ageMs === SAMPLE_INTERVAL_MS && reply("failed")),
    "passed",
  );
});

test("the holder judges what its clients get, unless the old files give them the same", () => {
  const judge = (before: object, after: object) =>
    run(({ isNew, ageMs }) => Number.isFinite(ageMs) && traffic(ageMs, isNew ? after : before), {}, true);
  for (const errors of [{ failed: 0.3 }, { rejected: 0.3 }, { denied: 0.9 }]) {
    assert.equal(judge({}, errors), "traffic");
    assert.equal(judge(errors, errors), "passed");
  }
  assert.equal(judge({}, { denied: 0.5 }), "passed");
  assert.equal(judge({ failed: 0.5 }, { rejected: 0.5 }), "passed");
  assert.equal(judge({ failed: 0.5 }, { rejected: 0.9 }), "traffic");
});

test("an intended loss passes, and any other still fails", () => {
  const outcome = (after: Partial<Sample>, ...intended: string[]) => run(({ isNew }) => isNew && after, { intended });
  assert.equal(outcome(listeners(8404), "port:80"), "passed");
  assert.equal(outcome(listeners(8404), "port:80/udp"), "listener");
  assert.equal(outcome(listeners(), "port:80"), "listener");
  assert.equal(outcome({ ...listeners(8404), ...APP_DOWN }, "port:80"), "backend");
  assert.equal(outcome(deadEnd("next", 1), "backend:next"), "passed");
  assert.equal(outcome(FAILING_CHECK, "check:web"), "check");
});

test("the errors of clients are accepted only with a loss that explains them", () => {
  const outcome = (after: Partial<Sample>) =>
    run(
      ({ isNew, ageMs }) => isNew && { ...after, ...traffic(ageMs, { failed: 1 }) },
      { intended: ["backend:app"] },
      true,
    );
  assert.deepEqual([outcome(APP_DOWN), outcome({})], ["passed", "traffic"]);
});

test("a site that moves to another port must work there", () => {
  const on = (port: number, grade: SurveyedReply["grade"]): Partial<Sample> => ({
    ...listeners(port),
    ports: [{ address, port, protocol: "http", paths: [], hostPatterns: [] }],
    replies: reply(grade).replies.map((each) => ({ ...each, port })),
  });
  const outcome = (grade: SurveyedReply["grade"]) =>
    run(({ isNew }) => (isNew ? on(8000, grade) : on(80, "served")), { intended: ["port:80"] });
  assert.deepEqual([outcome("served"), outcome("failed")], ["passed", "reply"]);
});

test("a port is lost even if the old files cannot reopen it", () => {
  assert.equal(
    run(({ ageMs }) => Number.isFinite(ageMs) && listeners(80)),
    "listener",
  );
});
