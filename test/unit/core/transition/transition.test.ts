import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClearAction, PseudoAction, ResourceAction } from "../../../../src/core/scheduler/graph.js";
import {
  actionEnded,
  actionStarted,
  beginTransition,
  isComplete,
  isFinished,
  markAborted,
  readyActions,
  type Transition,
} from "../../../../src/core/transition/transition.js";

function action(id: number, ...after: number[]): PseudoAction {
  return { kind: "pseudo", id, after, task: `t${id}` };
}

/** An action that is neither a pseudo-action nor a resource operation. */
function clearAction(id: number, ...after: number[]): ClearAction {
  return { kind: "clear", id, after, node: "a", resource: `r${id}`, scope: "failures" };
}

function ready(transition: Transition): number[] {
  return readyActions(transition).map(({ id }) => id);
}

function run(transition: Transition, id: number, succeeded = true): Transition {
  return actionEnded(actionStarted(transition, id), id, succeeded);
}

const DIAMOND = { actions: [action(4, 2, 3), action(1), action(2, 1), action(3, 1)] };

test("transition: an action is ready when all its prerequisites have succeeded", () => {
  let transition = beginTransition(1, DIAMOND);
  assert.deepEqual(ready(transition), [1]);
  transition = run(transition, 1);
  assert.deepEqual(ready(transition), [2, 3]);
  transition = run(transition, 2);
  assert.deepEqual(ready(transition), [3]);
  transition = run(run(transition, 3), 4);
  assert.ok(isFinished(transition) && isComplete(transition));
});

test("transition: the dependents of a failed action never start, and the transition ends incomplete", () => {
  let transition = run(beginTransition(1, DIAMOND), 1);
  transition = run(run(transition, 2, false), 3);
  assert.deepEqual(ready(transition), []);
  assert.ok(isFinished(transition) && !isComplete(transition));
});

test("transition: after an abort nothing starts, and it ends when the last running action does", () => {
  let transition = actionStarted(run(beginTransition(1, DIAMOND), 1), 2);
  transition = markAborted(markAborted(transition, "first"), "second");
  assert.deepEqual(ready(transition), []);
  assert.equal(isFinished(transition), false);
  transition = actionEnded(transition, 2, true);
  assert.ok(isFinished(transition));
  assert.equal(transition.aborted, "first");
});

test("transition: an action that was not started cannot end", () => {
  assert.throws(() => actionEnded(beginTransition(1, DIAMOND), 1, true), /only a running action may end/);
});

test("transition: urgent actions still start after an abort, once their prerequisites have succeeded", () => {
  const graph = {
    actions: [clearAction(1), action(2, 1), { ...clearAction(3, 2), urgent: true as const }, clearAction(4, 2)],
  };
  let transition = markAborted(actionStarted(beginTransition(1, graph), 1), "status changed");
  assert.deepEqual(ready(transition), []);
  transition = actionEnded(transition, 1, true);
  assert.equal(isFinished(transition), false);
  transition = run(transition, 2);
  assert.deepEqual(ready(transition), [3]);
  transition = run(transition, 3);
  assert.ok(isFinished(transition));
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
  let transition = beginTransition(1, { actions: [...starts, clearAction(4)], batchLimit: 2 });
  assert.deepEqual(ready(transition), [1, 2, 4]);
  transition = actionStarted(actionStarted(run(transition, 4), 1), 2);
  assert.deepEqual(ready(transition), []);
  assert.equal(isFinished(transition), false);
  assert.deepEqual(ready(actionEnded(transition, 1, true)), [3]);
});

test("transition: migration-limit limits concurrent migrations on each node", () => {
  const actions = [operation(1, "migrate_to", "a"), operation(2, "migrate_to", "a"), operation(3, "migrate_to", "b")];
  const transition = beginTransition(1, { actions: [...actions, operation(4, "start", "a")], migrationLimit: 1 });
  assert.deepEqual(ready(transition), [1, 3, 4]);
  assert.deepEqual(ready(run(transition, 1)), [2, 3, 4]);
});
