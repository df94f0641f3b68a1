import assert from "node:assert/strict";
import { test } from "node:test";
import type { ForgetAction, PseudoAction, ResourceAction } from "../../../../src/core/scheduler/graph.js";
import {
  abortWalk,
  actionEnded,
  actionStarted,
  beginWalk,
  isComplete,
  isOver,
  readyActions,
  type Transition,
} from "../../../../src/core/transition/transition.js";

function action(id: number, ...after: number[]): PseudoAction {
  return { kind: "pseudo", id, after, task: `t${id}` };
}

/** An action that is neither a pseudo-action nor a resource operation. */
function deed(id: number, ...after: number[]): ForgetAction {
  return { kind: "forget", id, after, node: "a", resource: `r${id}`, what: "failures" };
}

function ready(walk: Transition): number[] {
  return readyActions(walk).map(({ id }) => id);
}

function run(walk: Transition, id: number, succeeded = true): Transition {
  return actionEnded(actionStarted(walk, id), id, succeeded);
}

const DIAMOND = { actions: [action(4, 2, 3), action(1), action(2, 1), action(3, 1)] };

test("transition: an action is ready when all its prerequisites have succeeded", () => {
  let walk = beginWalk(1, DIAMOND);
  assert.deepEqual(ready(walk), [1]);
  walk = run(walk, 1);
  assert.deepEqual(ready(walk), [2, 3]);
  walk = run(walk, 2);
  assert.deepEqual(ready(walk), [3]);
  walk = run(run(walk, 3), 4);
  assert.ok(isOver(walk) && isComplete(walk));
});

test("transition: the dependents of a failed action never start, and the transition ends incomplete", () => {
  let walk = run(beginWalk(1, DIAMOND), 1);
  walk = run(run(walk, 2, false), 3);
  assert.deepEqual(ready(walk), []);
  assert.ok(isOver(walk) && !isComplete(walk));
});

test("transition: after an abort nothing starts, and it ends when the last running action does", () => {
  let walk = actionStarted(run(beginWalk(1, DIAMOND), 1), 2);
  walk = abortWalk(abortWalk(walk, "first"), "second");
  assert.deepEqual(ready(walk), []);
  assert.equal(isOver(walk), false);
  walk = actionEnded(walk, 2, true);
  assert.ok(isOver(walk));
  assert.equal(walk.aborted, "first");
});

test("transition: an action that was not started cannot end", () => {
  assert.throws(() => actionEnded(beginWalk(1, DIAMOND), 1, true), /an action ends after it started/);
});

test("transition: urgent actions still start after an abort, once their prerequisites have succeeded", () => {
  const graph = { actions: [deed(1), action(2, 1), { ...deed(3, 2), urgent: true as const }, deed(4, 2)] };
  let walk = abortWalk(actionStarted(beginWalk(1, graph), 1), "news");
  assert.deepEqual(ready(walk), []);
  walk = actionEnded(walk, 1, true);
  assert.equal(isOver(walk), false);
  walk = run(walk, 2);
  assert.deepEqual(ready(walk), [3]);
  walk = run(walk, 3);
  assert.ok(isOver(walk));
});

function operation(id: number, name: string, node: string): ResourceAction {
  const agent = { class: "ocf", provider: "test", type: "Dummy" } as const;
  const rest = { interval: 0, timeoutMs: 20_000, expectedRc: 0, params: {}, digest: "" };
  return {
    kind: "resource",
    id,
    after: [],
    node,
    instance: `r${id}`,
    resource: `r${id}`,
    agent,
    operation: name,
    ...rest,
  };
}

test("transition: batch-limit limits concurrent resource operations only", () => {
  const starts = [1, 2, 3].map((id) => operation(id, "start", "a"));
  let walk = beginWalk(1, { actions: [...starts, deed(4)], atOnce: 2 });
  assert.deepEqual(ready(walk), [1, 2, 4]);
  walk = actionStarted(actionStarted(run(walk, 4), 1), 2);
  assert.deepEqual(ready(walk), []);
  assert.equal(isOver(walk), false);
  assert.deepEqual(ready(actionEnded(walk, 1, true)), [3]);
});

test("transition: migration-limit limits concurrent migrations on each node", () => {
  const actions = [operation(1, "migrate_to", "a"), operation(2, "migrate_to", "a"), operation(3, "migrate_to", "b")];
  const walk = beginWalk(1, { actions: [...actions, operation(4, "start", "a")], migrationsAtOnce: 1 });
  assert.deepEqual(ready(walk), [1, 3, 4]);
  assert.deepEqual(ready(run(walk, 1)), [2, 3, 4]);
});
