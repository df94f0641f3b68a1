import assert from "node:assert/strict";
import { test } from "node:test";
import { reportProjection } from "../../../../src/cli/crm/report/redaction.js";
import { renderMetrics } from "../../../../src/cli/metrics/metrics.js";
import { PUBLIC_PROJECTION, projectResponse } from "../../../../src/core/access/projection.js";
import { RefusalBudget } from "../../../../src/core/access/refusal-budget.js";
import { maskExitReason } from "../../../../src/core/access/secret-masking.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { DENIED_LIMITS } from "../../../../src/core/journal/truncation.js";
import { summariseCommand } from "../../../../src/core/node/journal/dc-events.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import {
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  member,
  NOW,
  primitive,
  record,
} from "../../status/cluster-states.js";

const values = { anything: "LEAK" };
const sets = [{ id: "set", score: 0, values }];
const operations = [{ name: "start", interval: 0, options: { description: "LEAK" }, paramSets: sets }];
const DB = primitive("db", "stonith:fence_apc", {
  params: { ...values, pcmk_host_list: "lb1" },
  description: "LEAK",
  operations,
  ...values,
});
const configuration: Configuration = {
  ...CONFIGURATION,
  ...values,
  propertySets: sets,
  nodes: { lb1: { attributes: { ...values, rack: "r1" } } },
  resources: [DB, { kind: "group", id: "g", meta: values, paramSets: sets, members: [DB] }],
  templates: [{ ...DB, kind: "template" }],
  constraints: [{ kind: "colocation", id: "c", score: 1, resource: "db", with: "g", nodeAttribute: "rack" }],
  alerts: [
    { id: "hook", path: "/a", attributes: values, meta: {}, recipients: [{ value: "LEAK", attributes: {}, meta: {} }] },
  ],
  xmlNotes: [{ path: "LEAK" }],
};
const failed = record(DB, "start", { digest: "LEAK", restartDigest: "LEAK", exitReason: "LEAK rejected", ...values });
const plain = clusterState({
  configuration,
  nodes: { lb1: member([failed], { attributes: { ...values, "#digests-all": "LEAK" } }) },
});
const revision = {
  ...plain.revision,
  ...values,
  comment: "crm resource param db set a LEAK2",
  secrets: { db: values },
};
const state = { ...plain, ...values, revision, activity: "start failed (LEAK)" };

test("the public view and reports contain only allow-listed values and fields", () => {
  for (const projection of [PUBLIC_PROJECTION, reportProjection([revision], ["lb1"])]) {
    const text = JSON.stringify([
      projectResponse({ kind: "state", state }, projection),
      projectResponse({ kind: "history", revisions: [revision] }, projection),
    ]);
    assert.doesNotMatch(text, /LEAK/);
    assert.match(text, /"rack":"r1".*"pcmk_host_list":"lb1"/);
  }
});

test("the public view gives the same metrics as the full state", async () => {
  for (const full of [clusterState(), FAILING_CLUSTER]) {
    const seen = projectResponse({ kind: "state", state: full }, PUBLIC_PROJECTION);
    assert.ok(seen.kind === "state");
    assert.equal(
      await renderMetrics(buildStatusModel(seen.state, NOW)),
      await renderMetrics(buildStatusModel(full, NOW)),
    );
  }
});

test("a secret that an agent quotes is masked", () => {
  assert.equal(maskExitReason(failed, revision).exitReason, "****** rejected");
});

test("every field of a denied request is truncated", () => {
  const long = "x".repeat(10_000);
  const edit = { kind: "resource-meta", resource: long, set: {}, remove: Array(100).fill(long) } as const;
  assert.ok(JSON.stringify(summariseCommand({ kind: "edit", edit, comment: long }, DENIED_LIMITS)).length < 700);
});

test("unauthenticated callers share one quota of journal entries for denied requests; known users have their own", () => {
  const budget = new RefusalBudget();
  const anonymous = (now: number) => budget.admit({ name: `user${now}`, isProven: false }, "denied", now);
  assert.equal(Array.from({ length: 100 }, (_, index) => anonymous(index * 6000)).filter(Boolean).length, 10);
  assert.equal(budget.admit({ name: "alice", isProven: true }, "denied", 600_000), "denied");
  assert.match(anonymous(4_000_000) ?? "", /90 earlier refusals/);
});
