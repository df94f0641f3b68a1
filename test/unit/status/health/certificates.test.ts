/** What the displays make of certificates that have expired, or will soon. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectState } from "../../../../src/core/access/projection.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { assessServices } from "../../../../src/core/health/forecast/assessment.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { statusJson, statusJsonWithoutScheduler } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import { findProblems } from "../../../../src/status/problems/group.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";
import { clusterState, member } from "../cluster-states.js";
import { SITE_PEM, stateWithFile } from "../file-states.js";

const EXPIRY = SITE_PEM.expires ?? 0;

function showing(state: ClusterState, node: string, service: string): ClusterState {
  const status = state.status.nodes[node] ?? member([]);
  const certificates = { [service]: { expiring: [{ site: "www.example.com", expiresAt: EXPIRY }] } };
  const conditions = { ...NO_CONDITIONS, ...status.conditions, certificates };
  return { ...state, status: { ...state.status, nodes: { ...state.status.nodes, [node]: { ...status, conditions } } } };
}

function summarize(state: ClusterState, now: number) {
  const model = buildStatusModel(state, now);
  return [
    ...buildOverview(model).services.flatMap(({ name, state }) =>
      state.tone === "good" ? [] : `${name} ${state.text}`,
    ),
    ...findProblems(model).flatMap(({ topic, text }) => (topic === "files" ? text : [])),
  ];
}

test("a service is degraded on every display from the moment when its managed certificate expires", () => {
  const state = stateWithFile();
  assert.deepEqual(summarize(state, EXPIRY - 1), ["certificate /etc/site.pem expires on 2030-01-15"]);
  const cause = "certificate /etc/site.pem expired on 2030-01-15";
  assert.deepEqual(summarize(state, EXPIRY + 1), ["g-web degraded", cause]);
  const model = buildStatusModel(state, EXPIRY + 1);
  for (const { services, verdict } of [statusJson(model), statusJsonWithoutScheduler(model)]) {
    assert.deepEqual([services[0]?.state, services[0]?.cause], ["degraded", cause]);
    assert.equal(verdict.service.text, `Partly down: ${cause}`);
    assert.equal(verdict.problems.filter(({ critical }) => critical).length, 1);
  }
  assert.equal(assessServices(state, model.view)[0]?.state, "up", "the review of a change ignores it");
});

test("a certificate that only the survey knows counts on the nodes that serve, also in the public view", () => {
  const state = projectState(showing(clusterState(), "lb1", "g-web"), PUBLIC_PROJECTION);
  assert.deepEqual(summarize(state, EXPIRY - 1), ["certificate for www.example.com expires on 2030-01-15"]);
  assert.deepEqual(summarize(state, EXPIRY + 1), [
    "g-web degraded",
    "certificate for www.example.com expired on 2030-01-15",
  ]);
  assert.equal(checkHealth(buildStatusModel(state, EXPIRY + 1)).exitCode, 2);
  assert.deepEqual(summarize(showing(clusterState(), "lb2", "g-web"), EXPIRY + 1), []);
});

test("the survey says which service shows a managed certificate, which is reported once", () => {
  assert.deepEqual(summarize(showing(stateWithFile(), "lb1", "cl-api"), EXPIRY + 1), [
    "cl-api degraded",
    "certificate /etc/site.pem expired on 2030-01-15",
  ]);
});

test("after a renewal, the old certificate counts only if a later survey still shows it", () => {
  const state = showing(stateWithFile(), "lb1", "g-web");
  const files = { current: [{ ...SITE_PEM, expires: 2 * EXPIRY, time: EXPIRY }], previous: [SITE_PEM], results: [] };
  const renewed = { ...state, revision: { ...state.revision, files } };
  assert.deepEqual(summarize(renewed, EXPIRY + 1000), []);
  assert.equal(summarize(renewed, EXPIRY + 61_000)[0], "g-web degraded");
});
