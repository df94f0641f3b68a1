import assert from "node:assert/strict";
import { test } from "node:test";
import { GraphProgress } from "../../../../../src/core/resources/transition/progress.js";

const CHAIN = [
  { id: 3, after: [2] },
  { id: 1, after: [] },
  { id: 2, after: [1] },
  { id: 4, after: [] },
];

test("progress: ready actions are reported by position, in graph order", () => {
  const progress = GraphProgress.of(CHAIN);
  assert.deepEqual(progress.ready(), [1, 3]);
  progress.start(1);
  assert.deepEqual(progress.end(1, true), [2]);
  assert.deepEqual(progress.ready(), [2, 3]);
});

test("progress: a failed action blocks only its dependents", () => {
  const progress = GraphProgress.of(CHAIN);
  progress.start(1);
  assert.deepEqual(progress.end(1, false), []);
  assert.deepEqual(progress.ready(), [3]);
  assert.equal(progress.complete, false);
});

test("progress: a copy is independent of the original", () => {
  const progress = GraphProgress.of(CHAIN);
  const copy = progress.copy();
  copy.start(1);
  assert.equal(progress.stateOf(1), "waiting");
  assert.equal(copy.stateOf(1), "running");
});

test("progress: an action whose prerequisite is not in the graph never starts", () => {
  assert.deepEqual(GraphProgress.of([{ id: 1, after: [9] }]).ready(), []);
});
