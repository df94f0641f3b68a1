/** The order of the stops that follow a deletion. test/scenario/deletion has the cases that need a cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { parseSchedulerInput } from "../../../../../src/client/saved-json.js";
import type { Configuration } from "../../../../../src/core/cib/configuration.js";
import { deletionsBetween } from "../../../../../src/core/resources/scheduler/deletions.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { type Schedule, schedule } from "../../../../../src/core/resources/scheduler/schedule.js";
import { converged } from "./run-transitions.js";
import { actionNames, type Cluster, cluster, toSnapshot, waitsFor, withOperation } from "./small-cluster.js";

const [A, B, C, D] = ["a", "b", "c", "d"].map((id) => `primitive ${id} ocf:test:Dummy`) as [
  string,
  string,
  string,
  string,
];
const STANDBY = "node n1 attributes standby=on";

function read(lines: readonly string[]): Configuration {
  return readConfiguration(["property stonith-enabled=false", ...lines], { n1: 1 });
}

/** Returns the input after a cluster has run the first revision, and the others have followed at once. */
function inputAfter(revisions: readonly (readonly string[])[], edit = (before: Cluster) => before): ScheduleInput {
  const [first, ...later] = revisions.map(read) as [Configuration, ...Configuration[]];
  let input = toSnapshot(edit(converged(cluster(["n1"], first))));
  for (const configuration of later) {
    const deletions = [...deletionsBetween(input.configuration, configuration), ...(input.deletions ?? [])];
    input = { ...input, configuration, deletions };
  }
  return input;
}

function plan(...args: Parameters<typeof inputAfter>): Schedule {
  const result = schedule(inputAfter(...args));
  assert.equal(result.error, undefined);
  return result;
}

function assertStopOrder(result: Schedule, ...ids: string[]): void {
  for (const [index, id] of ids.slice(1).entries())
    assert.ok(waitsFor(result, `stop ${id} on n1`, `stop ${ids[index]} on n1`), `${id} stops after ${ids[index]}`);
}

function stops(result: Schedule): string[] {
  return actionNames(result).filter((name) => name.startsWith("stop "));
}

const withFailedStop = (id: string) => (before: Cluster) => withOperation(before, "n1", id, "stop", { rc: 1 });

test("deleted resources keep the orders of groups, sets, tags and templates", () => {
  const templated = ["rsc_template t ocf:test:Dummy", A, "primitive b @t", C];
  const variants = [
    [A, B, C, "group g a b c"],
    [A, B, C, "group g a b c", "clone all g"],
    [A, B, C, "order o Mandatory: a b c"],
    [A, B, C, "order o Optional: a b c"],
    [A, B, C, "group g a b", "order o Mandatory: g c"],
    [A, B, C, "tag t: b", "order o Mandatory: a t", "order p Mandatory: t c"],
    [...templated, "order o Mandatory: a t", "order p Mandatory: t c"],
    [A, B, C, "order o Mandatory: c:stop b:stop a:stop symmetrical=false"],
  ];
  for (const lines of variants) assertStopOrder(plan([lines, []]), "c", "b", "a");
});

test("an order that did not apply to stops does not after the deletion either", () => {
  for (const line of ["order o Mandatory: a b symmetrical=false", "group g a b meta ordered=false"])
    assert.equal(waitsFor(plan([[A, B, line], []]), "stop a on n1", "stop b on n1"), false);
});

test("the order holds across members that have stopped, or that stay", () => {
  const group = [A, B, C, D, "group g a b c d"];
  assertStopOrder(
    plan([group, []], (before) => withOperation(before, "n1", "c", "stop")),
    "d",
    "b",
    "a",
  );
  const result = plan([group, [B, C, "group g b c"]]);
  assertStopOrder(result, "d", "a");
  assert.deepEqual(stops(result), ["stop a on n1", "stop d on n1"]);
});

test("the newer of two contradicting orders applies", () => {
  assertStopOrder(plan([[A, B, "group g a b"], [A, B, "group g b a"], []]), "a", "b");
  assertStopOrder(
    plan([
      [A, B, C, "group g a b c"],
      [A, C, "group g c a", STANDBY],
    ]),
    "a",
    "c",
  );
});

test("a failed stop holds the resource below, unless only their order was deleted first", () => {
  const ordered = [A, B, "order o Mandatory: a b"];
  assert.deepEqual(stops(plan([ordered, []], withFailedStop("b"))), []);
  assert.deepEqual(stops(plan([ordered, [A, STANDBY]], withFailedStop("b"))), []);
  assert.deepEqual(stops(plan([ordered, [A, B], [A, STANDBY]], withFailedStop("b"))), ["stop a on n1"]);
  assert.deepEqual(stops(plan([ordered, [`${A} meta target-role=Stopped`, B]], withFailedStop("b"))), ["stop a on n1"]);
});

test("a deleted order does not slow the standby of resources that are still configured", () => {
  const result = plan([
    [A, B, "group g a b"],
    [A, B, STANDBY],
  ]);
  assert.equal(waitsFor(result, "stop a on n1", "stop b on n1"), false);
});

test("a deleted resource that is meant to keep running holds nothing", () => {
  const result = plan([
    [A, B, "group g a b"],
    [A, STANDBY, "property stop-orphan-resources=false"],
  ]);
  assert.deepEqual(stops(result), ["stop a on n1"]);
});

test("a successor is probed only after the stop that had to wait", () => {
  const result = plan([[A, B, "group g a b"], [C]]);
  assert.ok(waitsFor(result, "monitor c on n1", "stop a on n1"));
});

test("a saved input keeps the deletions", () => {
  const clone = [
    `${A} op stop timeout=90s on-fail=block`,
    B,
    "clone all a meta notify=true",
    "order o Mandatory: all b",
  ];
  const input = inputAfter([clone, []]);
  assert.deepEqual(parseSchedulerInput(JSON.stringify(input)).deletions, input.deletions);
});
