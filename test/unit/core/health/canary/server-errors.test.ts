import assert from "node:assert/strict";
import { test } from "node:test";
import { findPortChanges } from "../../../../../src/core/health/canary/intentions.js";
import { findLosses } from "../../../../../src/core/health/canary/losses.js";
import type { CanaryPlan } from "../../../../../src/core/health/canary/plan.js";
import { takeSample } from "../../../../../src/core/health/canary/sample.js";
import {
  EMPTY_SURVEY,
  requestsToRepeat,
  type Survey,
  type SurveyedPort,
  type SurveyedReply,
} from "../../../../../src/core/health/survey/survey.js";
import { CONFIGURATION } from "../../../status/cluster-states.js";

const address = "198.18.0.100";
const PORT: SurveyedPort = { address, port: 80, protocol: "http", paths: [], hostPatterns: [], frontends: ["web"] };
const HOST = "old.example";

function planOf(ports?: number[]): CanaryPlan {
  return { servers: [], addresses: [{ address, ports }], probedPorts: [] } as unknown as CanaryPlan;
}

function sampleOf(survey: Partial<Survey>, plan = planOf()) {
  return takeSample(plan, { ...EMPTY_SURVEY, hasAllHosts: true, ...survey }, CONFIGURATION, { attributes: {} }, 0);
}

/** Without a status, the request has timed out. */
function reply(status?: number, host?: string, port = 80): SurveyedReply {
  const grade = status && status < 500 ? "served" : "failed";
  return { address, port, scheme: "http", host, status, grade, description: "" };
}

test("a port that gives only server errors may close", () => {
  const failing = { listeners: [PORT], ports: [PORT], replies: [reply(502)] };
  const lost = (changes: Partial<Survey>, plan?: CanaryPlan) =>
    findLosses(sampleOf({ ...failing, ...changes }, plan), sampleOf({})).some(({ name }) => name === "port:80");
  assert.equal(lost({}), false);
  assert.equal(lost({}, planOf([80])), true);
  const mayWork: Partial<Survey>[] = [
    { replies: [] },
    { replies: [reply()] },
    { hosts: [HOST] },
    { ports: [{ ...PORT, paths: [{ path: "/api" }] }] },
    { ports: [{ ...PORT, routes: [{ backend: "api", isHttp: true, isConditional: true }] }] },
    { frontends: [{ resource: "proxy", frontend: "web", total: 9, denied: 0, rejected: 0, failed: 8 }] },
  ];
  for (const changes of mayWork) assert.equal(lost(changes), true, JSON.stringify(changes));

  const moved = sampleOf({ ports: [{ ...PORT, port: 81 }], replies: [reply(502, undefined, 81)] });
  assert.equal(findLosses(sampleOf(failing), moved)[0]?.name, "port:80");

  const probed = {
    kind: "address-probe",
    subject: { kind: "port", protocol: "tcp", port: 80 },
    name: "port:80",
    reason: "",
  } as const;
  assert.deepEqual(findLosses(sampleOf(failing), { ...sampleOf({}), faults: [probed] }), []);
  assert.deepEqual(findPortChanges(planOf(), sampleOf(failing), sampleOf({}), []).closedPorts, [{ address, port: 80 }]);
});

test("a site that gives only server errors may go", () => {
  const lost = (replies: SurveyedReply[], port = PORT) =>
    findLosses(sampleOf({ hosts: [HOST], ports: [port], replies }), sampleOf({})).length > 0;
  assert.equal(lost([reply(503, HOST)]), false);
  assert.equal(lost([reply(200), reply(503, HOST), reply(301, undefined, 81), reply(301, HOST, 81)]), false);
  assert.equal(lost([reply(503), reply(503, HOST), reply(200, undefined, 81), reply(200, HOST, 81)]), true);
  assert.equal(lost([reply(503, HOST)], { ...PORT, paths: [{ path: "/api" }] }), true);
  assert.equal(lost([]), true);
});

test("a request that has got a server error is not repeated", () => {
  assert.deepEqual(requestsToRepeat({ ...EMPTY_SURVEY, replies: [reply(502), reply(200, HOST)] }).roots, [
    reply(200, HOST),
  ]);
});
