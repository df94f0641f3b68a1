/**
 * When a blocked action makes the chosen placement unreachable, healthy resources keep running and the cause is
 * reported.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import { transitionSummary } from "../../../../../src/core/resources/scheduler/explain/summary.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "./run-transitions.js";
import {
  type Cluster,
  clone,
  cluster,
  colocation,
  location,
  order,
  primitive,
  toSnapshot,
  withConfiguration,
  withNodeAttribute,
  withOperation,
  withStatusAttributes,
} from "./small-cluster.js";

const NODES = ["lb1", "lb2"];
const properties = { "stonith-enabled": "false" };
const resources = ["db", "app", "vip", "other"].map((id) => primitive(id));
const runSchedulerOn = (before: Cluster) => runScheduler(toSnapshot(before));

for (const [purpose, score] of [
  ["follow", INFINITY],
  ["make room for", -INFINITY],
] as const) {
  test(`a healthy resource is not stopped to ${purpose} one that cannot move`, () => {
    const constraints = [
      order("db", "app"),
      colocation("vip", "db", score),
      location("db", "lb1", 9),
      location("app", "lb1", 9),
    ];
    const running = converged(cluster(NODES, { properties: optionsOf(properties), resources, constraints }));
    const failed = withOperation(running, "lb1", "app", "stop", { rc: 1 });
    const run = runSchedulerOn(
      withConfiguration(failed, { constraints: [...constraints, location("db", "lb2", 500)] }),
    );
    assert.deepEqual(transitionSummary(run), []);
    assert.deepEqual(run.violations, []);
    assert.deepEqual(run.warnings, [
      "db stays where it is, because constraint o-db-app blocks its stop: see crm why db",
    ]);
  });
}

test("a warning names only the colocations that contradict each other", () => {
  const consistent = [colocation("other", "vip"), colocation("vip", "app"), colocation("app", "db", -INFINITY)];
  assert.deepEqual(
    runSchedulerOn(cluster(NODES, { properties: optionsOf(properties), resources, constraints: consistent })).warnings,
    [],
  );
  const constraints = [...consistent, colocation("vip", "db")];
  assert.match(
    runSchedulerOn(cluster(NODES, { properties: optionsOf(properties), resources, constraints })).warnings.join(),
    /in constraint c-app-db, constraint c-vip-app and constraint c-vip-db contradict/,
  );
});

test("the summary says why no surviving replica is promoted", () => {
  const unscored = cluster(NODES, {
    properties: optionsOf(properties),
    resources: [clone("cl", primitive("db"), { promotable: "true" }), primitive("vip")],
    constraints: [order("cl", "vip", { firstAction: "promote", thenAction: "start" })],
  });
  const running = converged(withStatusAttributes(unscored, "lb1", { "master-db": "10" }));
  const run = runSchedulerOn(withNodeAttribute(running, "lb1", { standby: "on" }));
  assert.match(transitionSummary(run, { why: true }).join("\n"), /promotion score of db on lb2 is missing/);
});

test("a clone instance is not stopped to follow a resource in an ordering cycle", () => {
  const constraints = [order("db", "app"), colocation("cl", "db"), location("db", "lb1", 9)];
  const withClone = [...resources, clone("cl", primitive("api"))];
  const running = converged(cluster(NODES, { properties: optionsOf(properties), resources: withClone, constraints }));
  const run = runSchedulerOn(
    withConfiguration(running, { constraints: [...constraints, order("app", "db"), location("db", "lb2", 500)] }),
  );
  assert.deepEqual(transitionSummary(run), []);
  assert.match(run.warnings.join(), /ordering cycle/);
});
