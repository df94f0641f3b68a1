import assert from "node:assert/strict";
import { test } from "node:test";
import type { CanaryPlan } from "../../../../../src/core/health/canary/plan.js";
import {
  advanceRestartTest,
  afterRestart,
  beginRestartTest,
  samplePauseMs,
} from "../../../../../src/core/health/canary/restart-test.js";
import type { Sample } from "../../../../../src/core/health/canary/sample.js";
import { EMPTY_SURVEY, type SurveyedBackend } from "../../../../../src/core/health/survey/survey.js";

const address = "198.18.0.100";
const PLAN: CanaryPlan = {
  resources: ["proxy"],
  services: ["vip"],
  servers: [],
  addresses: [],
  addressResources: ["vip"],
  probedPorts: [],
  checks: [],
  portChecks: [],
  commandChecks: [],
  checkDelayMs: 0,
};

const backend = (state: SurveyedBackend["state"]) => ({ backends: [{ resource: "proxy", backend: "app", state }] });
const site = (grade: "served" | "failed") => ({
  replies: [{ address, port: 80, scheme: "http", grade, description: grade } as const],
});
const DEAF = { listeners: [] };
const FAILING_CHECK = {
  faults: [
    { kind: "check", subject: { kind: "resource", id: "web" }, resource: "web", reason: "the check fails" } as const,
  ],
};
const SOUND: Sample = {
  ...EMPTY_SURVEY,
  ...backend("up"),
  ...site("served"),
  listeners: [{ address, port: 80 }],
  reporting: ["proxy"],
  faults: [],
  allBackends: [],
  time: 0,
};

interface Options {
  readonly before?: Partial<Sample>;
  readonly plan?: Partial<CanaryPlan>;
  readonly wasHolder?: boolean;
}

/** Returns `passed`, or the loss. `after` gives the samples by the time since the restart. */
function run(after: (ageMs: number) => Partial<Sample> | false, { before, plan, wasHolder = false }: Options = {}) {
  const node = { attributes: {} };
  const baseline = { sample: { ...SOUND, ...before }, node, isHolder: wasHolder };
  let current = afterRestart(advanceRestartTest(beginRestartTest({ ...PLAN, ...plan }, 0), baseline, 0), false, 0);
  for (let now = 0; current.stage === "testing"; now += samplePauseMs(current))
    current = advanceRestartTest(current, { sample: { ...SOUND, ...after(now) }, node, isHolder: false }, now);
  return current.loss ?? current.stage;
}

function assertResult(expected: RegExp, ...args: Parameters<typeof run>): void {
  assert.match(run(...args), expected);
}

test("a lost listener, backend, site or check is a loss", () => {
  assertResult(/nothing listens on port 80/, () => DEAF);
  assertResult(/no server is up in backend app/, (ageMs) => backend(ageMs < 5000 ? "untested" : "empty"));
  assertResult(/gives failed instead of served/, () => site("failed"));
  assertResult(/the check fails/, () => FAILING_CHECK);
});

test("an earlier fault is no loss, nor is what clients can cause", () => {
  assertResult(/^passed$/, () => backend("empty"), { before: backend("empty") });
  assertResult(/^passed$/, () => ({ ...site("failed"), limits: [{ resource: "proxy", section: "global", limit: 9 }] }));
});

test("a server has time to start, and its check to pass again", () => {
  assertResult(/^passed$/, (ageMs) => ageMs < 12_000 && DEAF);
  assertResult(/^passed$/, (ageMs) => ageMs < 25_000 && FAILING_CHECK, { plan: { checkDelayMs: 20_000 } });
});

test("a unit need not listen on an address that has left its node", () => {
  const plan = { servers: [{ resource: "dns", agent: { class: "systemd", type: "named" } } as const] };
  assertResult(/^passed$/, () => DEAF, { plan, wasHolder: true });
  assertResult(/nothing listens/, () => DEAF, { plan });
});
