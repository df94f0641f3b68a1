/** The transition summary, the score table and the downtime estimate. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { mapValues } from "../../../../../../src/core/model/records.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import { explainPlacement } from "../../../../../../src/core/resources/scheduler/explain/explain.js";
import { outages } from "../../../../../../src/core/resources/scheduler/explain/outages.js";
import { scoreLines } from "../../../../../../src/core/resources/scheduler/explain/scores.js";
import { summarize, transitionSummary } from "../../../../../../src/core/resources/scheduler/explain/summary.js";
import { MAX_EXPLAINED_LINES } from "../../../../../../src/core/resources/scheduler/graph.js";
import { withStatus } from "../../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { anyEvent, anyNewCluster } from "../any-cluster.js";
import { converged } from "../run-transitions.js";
import {
  type Cluster,
  clone,
  cluster,
  colocation,
  fenceDevice,
  group,
  location,
  primitive,
  toSnapshot,
  withConfiguration,
  withMeta,
  withNodeAttribute,
  withOperation,
  withState,
} from "../small-cluster.js";

const NODES = ["lb1", "lb2"];
const properties = { "stonith-enabled": "false" };
const runSchedulerOn = (before: Cluster) => runScheduler(toSnapshot(before));
const withLb1InStandby = (before: Cluster) => withNodeAttribute(before, "lb1", { standby: "on" });
const webCluster = converged(
  cluster(NODES, {
    resources: [fenceDevice(), group("web", [primitive("vip"), primitive("proxy")]), clone("cl-api", primitive("api"))],
    constraints: [location("web", "lb1", 50)],
  }),
);

test("a group member's move is explained by the member before it", () => {
  const run = runSchedulerOn(withConfiguration(webCluster, { constraints: [location("web", "lb2", 50)] }));
  assert.deepEqual(transitionSummary(run, { why: true }), [
    "  * Move       vip       ( lb1 -> lb2 )",
    "      because: constraint l-web-lb2 gives vip a score of 50 on lb2",
    "  * Move       proxy     ( lb1 -> lb2 )",
    "      because: proxy is in group web after vip, which will run on lb2",
  ]);
});

test("an anonymous clone instance that stops on one node and starts on another is one move", () => {
  const before = converged(
    cluster(NODES, {
      properties: optionsOf(properties),
      resources: [clone("cl", primitive("api"), { "clone-max": "1" })],
    }),
  );
  assert.deepEqual(transitionSummary(runSchedulerOn(withLb1InStandby(before))), [
    "  * Move       api:0     ( lb1 -> lb2 )",
  ]);
});

test("blocked changes are reported, but not written to the journal", () => {
  const run = runSchedulerOn({ ...withState(webCluster, "lb1", "lost"), quorate: false, dc: "lb2" });
  assert.match(transitionSummary(run).join("\n"), /Stop +vip +\( lb1 \) {2}blocked/);
  assert.ok(summarize(run).every(({ subject }) => subject !== "vip"));
});

test("a resource without a node is reported with the constraints that conflict", () => {
  const constraints = [
    colocation("b", "a"),
    colocation("c", "b"),
    colocation("c", "a", -INFINITY),
    colocation("d", "a"),
  ];
  const before = converged(
    cluster(NODES, {
      properties: optionsOf(properties),
      resources: [..."abcd"].map((id) => primitive(id)),
      constraints,
    }),
  );
  const lines = transitionSummary(runSchedulerOn(before), { why: true });
  assert.equal(lines[0], "  * Leave      c     ( Stopped )");
  assert.deepEqual(
    lines
      .find((line) => line.includes("combination"))
      ?.match(/c-\w-\w/g)
      ?.sort(),
    ["c-b-a", "c-c-a", "c-c-b"],
  );
});

const summaryWithReasons = (before: Cluster) => transitionSummary(runSchedulerOn(before), { why: true });
const firstReasons = (before: Cluster) => summarize(runSchedulerOn(before)).map(({ because }) => because[0]);

test("a failed migration is blamed on the operation that failed and the node that ran it", () => {
  const resources = [primitive("vm", { meta: optionsOf({ "allow-migrate": "true" }) })];
  const before = converged(cluster(NODES, { properties: optionsOf(properties), resources }));
  const route = { migrateSource: "lb1", migrateTarget: "lb2" };

  const migrateToFailed = withOperation(before, "lb1", "vm", "migrate_to", { ...route, rc: 1 });
  for (const state of [migrateToFailed, withOperation(migrateToFailed, "lb1", "vm", "stop")]) {
    assert.deepEqual(new Set(firstReasons(state)), new Set(["the migrate_to of vm failed on lb1 (error)"]));
  }

  const migrateToDone = withOperation(before, "lb1", "vm", "migrate_to", route);
  const migrateFromFailed = withOperation(migrateToDone, "lb2", "vm", "migrate_from", { ...route, rc: 1, callId: 100 });
  for (const state of [migrateFromFailed, withOperation(migrateFromFailed, "lb2", "vm", "stop")]) {
    assert.deepEqual(new Set(firstReasons(state)), new Set(["the migrate_from of vm failed on lb2 (error)"]));
  }
});

test("the stop on the source of a successful migration is explained as a cleanup", () => {
  const resources = [primitive("vm", { meta: optionsOf({ "allow-migrate": "true", "resource-stickiness": "100" }) })];
  const before = converged(cluster(NODES, { properties: optionsOf(properties), resources }));
  const route = { migrateSource: "lb1", migrateTarget: "lb2" };
  const migrateToDone = withOperation(before, "lb1", "vm", "migrate_to", route);
  const migrateFromDone = withOperation(migrateToDone, "lb2", "vm", "migrate_from", { ...route, callId: 100 });

  for (const state of [
    migrateFromDone,
    withOperation(migrateFromDone, "lb1", "vm", "stop", { outcome: "pending", callId: 101 }),
  ]) {
    assert.deepEqual(firstReasons(state), ["vm has migrated away from lb1, and only the cleanup stop there remains"]);
  }
});

test("a report says what rules out the other nodes", () => {
  const resources = [primitive("a", { params: optionsOf({ need: "6" }) })];
  const condition = {
    kind: "attribute",
    id: "e",
    attribute: "size",
    operation: "lt",
    value: "need",
    valueSource: "param",
  } as const;
  const rule = { kind: "rule", id: "r", boolean: "and", score: -INFINITY, conditions: [condition] } as const;
  const constraints = [
    location("a", "lb1", -INFINITY),
    { kind: "location-rule", id: "small", of: { kind: "resource", id: "a" }, rules: [rule] } as const,
  ];
  const nodes = {
    lb1: { attributes: optionsOf({ size: "7" }) },
    lb2: { attributes: optionsOf({ size: "5" }) },
    lb3: { attributes: optionsOf({ size: "7" }) },
  };
  assert.deepEqual(
    summaryWithReasons(
      cluster([...NODES, "lb3"], { properties: optionsOf(properties), nodes, resources, constraints }),
    ),
    [
      "  * Start      a     ( lb3 )",
      "      because: no other node can run a",
      "      because: constraint l-a-lb1 bans a from lb1",
      "      because: constraint small bans a from lb2 (size=5, compared with parameter need)",
    ],
  );
});

test("a report lists stuck resources, but not healthy ones that are left alone", () => {
  const before = converged(
    cluster(NODES, { properties: optionsOf(properties), resources: [primitive("a"), primitive("b")] }),
  );
  assert.deepEqual(summaryWithReasons(withOperation(before, "lb1", "a", "stop", { rc: 1 })), [
    "  * Leave      a     ( FAILED lb1 )",
    "      because: the stop of a failed on lb1 (error) and stonith-enabled is false, which blocks the resource until it is cleaned up",
  ]);

  const noDevice = withConfiguration(before, { properties: optionsOf({ "no-quorum-policy": "ignore" }) });
  assert.match(
    summaryWithReasons({ ...withState(noDevice, "lb1", "lost"), dc: "lb2" }).join("\n"),
    /^ +\* Leave +a +\( UNCLEAN lb1 \)\n.*lb1 is unclean.*\n.*no fence device is configured$/,
  );
  assert.match(summaryWithReasons(withLb1InStandby(noDevice)).join("\n"), /Leave +a +\( Started lb1 \)/);

  const unmanaged = withMeta(before, "a", { "is-managed": "false" });
  assert.deepEqual(summaryWithReasons(unmanaged), []);
  assert.deepEqual(
    summaryWithReasons(withOperation(unmanaged, "lb1", "a", "monitor", { interval: 10_000, rc: 1 })).slice(1),
    ["      because: the monitor of a failed on lb1 (error)", "      because: a has is-managed=false"],
  );
});

test("reasons are computed only for the first MAX_EXPLAINED_LINES lines", () => {
  const resources = Array.from({ length: MAX_EXPLAINED_LINES + 5 }, (_, index) => primitive(`r${index}`));
  const lines = summarize(runSchedulerOn(cluster(NODES, { properties: optionsOf(properties), resources })));
  assert.equal(
    lines.findIndex(({ because }) => because.length === 0),
    MAX_EXPLAINED_LINES,
  );
});

test("scores are listed with their terms", () => {
  assert.deepEqual(
    scoreLines(runSchedulerOn(withLb1InStandby(webCluster))).filter((line) => line.startsWith("vip")),
    ["vip score on lb1: -INFINITY (standby: -INFINITY, constraint l-web-lb1: 50)", "vip score on lb2: 0"],
  );
});

/** The outages if every recorded operation took `execMs`. */
function estimateOutages(before: Cluster, execMs: number) {
  const base = toSnapshot(before);
  const nodes = mapValues(base.status.nodes, (node) => ({
    ...node,
    operations: mapValues(node.operations, (record) => ({ ...record, execMs })),
  }));
  return outages(runScheduler(withStatus(base, { nodes })));
}

test("the downtime of a group adds up its members, and a clone with a surviving instance has none", () => {
  assert.deepEqual(estimateOutages(withLb1InStandby(webCluster), 700), [
    { resource: "web", duration: 1400, fencing: [] },
  ]);
  assert.deepEqual(estimateOutages({ ...withState(webCluster, "lb1", "lost"), dc: "lb2" }, 0), [
    { resource: "web", duration: "unknown", fencing: ["lb1"] },
  ]);
  assert.deepEqual(estimateOutages(withMeta(webCluster, "cl-api", { "target-role": "Stopped" }), 700), [
    { resource: "api", duration: "indefinite", fencing: [] },
  ]);
});

test("every change and every rejected node has a reason", async () => {
  const property = fc.property(anyNewCluster, anyEvent, (fresh, event) => {
    for (const run of [fresh, event.apply(converged(fresh))].map(runSchedulerOn)) {
      for (const { subject, change, because } of summarize(run))
        assert.notDeepEqual(because, [], `${change} ${subject}`);
      for (const { heading, points } of run.settings.resources.flatMap(({ id }) => explainPlacement(run, id)))
        assert.notDeepEqual(points, [], heading);
    }
  });
  await fc.assert(property, { numRuns: Number(process.env.SCHEDULER_RUNS ?? 40), seed: 1 });
});
