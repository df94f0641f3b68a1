import assert from "node:assert/strict";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectResponse } from "../../../../src/core/access/projection.js";
import { reportProjection } from "../../../../src/core/access/redaction.js";
import { RefusalBudget } from "../../../../src/core/access/refusal-budget.js";
import { maskExitReason } from "../../../../src/core/access/secret-masking.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { DENIED_LIMITS } from "../../../../src/core/journal/truncation.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { summariseCommand } from "../../../../src/core/node/journal/dc-events.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { renderMetrics } from "../../../../src/web/metrics.js";
import {
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  member,
  NOW,
  primitive,
  record,
} from "../../status/cluster-states.js";

const secretValues = { anything: "LEAK" };
const sets = [{ id: "set", score: 0, values: secretValues }];
const operations = [{ name: "start", interval: 0, options: { description: "LEAK" }, paramSets: sets }];
const DB = primitive("db", "stonith:fence_apc", {
  params: optionsOf({ ...secretValues, pcmk_host_list: "lb1" }),
  description: "LEAK",
  operations,
  ...secretValues,
});
const configuration: Configuration = {
  ...CONFIGURATION,
  ...secretValues,
  properties: sets,
  nodes: { lb1: { attributes: optionsOf({ ...secretValues, rack: "r1" }) } },
  resources: [DB, { kind: "group", id: "g", meta: optionsOf(secretValues), params: sets, members: [DB] }],
  templates: [{ ...DB, kind: "template" }],
  constraints: [{ kind: "colocation", id: "c", score: 1, resource: "db", with: "g", nodeAttribute: "rack" }],
  alerts: [
    {
      id: "hook",
      path: "/a",
      attributes: secretValues,
      meta: {},
      recipients: [{ value: "LEAK", attributes: {}, meta: {} }],
    },
  ],
  xmlNotes: [{ path: "LEAK" }],
};
const failedStart = record(DB, "start", {
  digest: "LEAK",
  restartDigest: "LEAK",
  exitReason: "LEAK rejected",
  ...secretValues,
});
const baseState = clusterState({
  configuration,
  nodes: {
    lb1: member([failedStart], {
      attributes: { ...secretValues, "#digests-all": "LEAK" },
      conditions: {
        readiness: { db: { state: "unready", since: 1, reason: "LEAK" } },
        outdated: { db: { state: "blocked", since: 1, reason: "LEAK" } },
        addresses: {},
        checks: { db: { state: "failing", since: 1, reason: publicText`exit code 1`, output: "LEAK" } },
        files: {
          installed: {},
          drift: { "/etc/db.conf": "LEAK" },
          error: "LEAK",
          rollout: { id: "r", state: "failed", reason: "LEAK" },
        },
      },
    }),
  },
});
const revision = {
  ...baseState.revision,
  ...secretValues,
  comment: "crm resource param db set a LEAK2",
  secrets: { db: secretValues },
};
const state = { ...baseState, ...secretValues, revision, activity: "start failed (LEAK)" };

test("the public view and reports contain only allow-listed values and fields", () => {
  for (const projection of [PUBLIC_PROJECTION, reportProjection(state, [])]) {
    const text = JSON.stringify([
      projectResponse({ kind: "state", state }, projection),
      projectResponse({ kind: "history", revisions: [revision] }, projection),
    ]);
    assert.doesNotMatch(text, /LEAK/);
    assert.match(text, /"rack":"r1".*"pcmk_host_list":"lb1"/);
  }
});

test("the public view gives the same metrics as the full state", async () => {
  const mismatches = [{ node: "lb2", setting: "token", message: publicText`lb2 has another token` }] as const;
  const unready = member([], {
    conditions: { ...NO_CONDITIONS, readiness: { vip: { state: "unready", since: 1, reason: "details hidden" } } },
  });
  for (const fullState of [
    clusterState(),
    FAILING_CLUSTER,
    clusterState({ state: { mismatches }, nodes: { lb2: unready } }),
  ]) {
    const publicView = projectResponse({ kind: "state", state: fullState }, PUBLIC_PROJECTION);
    assert.ok(publicView.kind === "state");
    assert.equal(
      await renderMetrics(buildStatusModel(publicView.state, NOW)),
      await renderMetrics(buildStatusModel(fullState, NOW)),
    );
  }
});

test("a secret that an agent quotes is masked", () => {
  assert.equal(maskExitReason(failedStart, revision).exitReason, "****** rejected");
});

test("every field of a denied request is truncated", () => {
  const longText = "x".repeat(10_000);
  const edit = { kind: "resource-meta", resource: longText, set: {}, remove: Array(100).fill(longText) } as const;
  assert.ok(JSON.stringify(summariseCommand({ kind: "edit", edit, comment: longText }, DENIED_LIMITS)).length < 700);
});

test("each user has a quota of journal entries for denied requests", () => {
  const budget = new RefusalBudget();
  const admitEve = (now: number) => budget.admit("eve", "denied", now);
  assert.equal(Array.from({ length: 100 }, (_, index) => admitEve(index * 6000)).filter(Boolean).length, 10);
  assert.equal(budget.admit("alice", "denied", 600_000), "denied");
  assert.match(admitEve(4_000_000) ?? "", /90 earlier refusals/);
});
