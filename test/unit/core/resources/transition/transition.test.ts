import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClearAction, PseudoAction, ResourceAction } from "../../../../../src/core/resources/scheduler/graph.js";
import {
  actionEnded,
  actionStarted,
  beginTransition,
  isComplete,
  isFinished,
  markAborted,
  readyActions,
  type Transition,
} from "../../../../../src/core/resources/transition/transition.js";

function pseudoAction(id: number, ...after: number[]): PseudoAction {
  return { kind: "pseudo", id, after, task: `t${id}` };
}

/** An action that is neither a pseudo-action nor a resource operation. */
function clearAction(id: number, ...after: number[]): ClearAction {
  return { kind: "clear", id, after, node: "a", resource: `r${id}`, scope: "failures" };
}

function readyIds(transition: Transition): number[] {
  return readyActions(transition).map(({ id }) => id);
}

function runAction(transition: Transition, id: number, succeeded = true): Transition {
  return actionEnded(actionStarted(transition, id), id, succeeded);
}

const DIAMOND = { actions: [pseudoAction(4, 2, 3), pseudoAction(1), pseudoAction(2, 1), pseudoAction(3, 1)] };

test("transition: an action is ready when all its prerequisites have succeeded", () => {
  let transition = beginTransition(1, DIAMOND);
  assert.deepEqual(readyIds(transition), [1]);
  transition = runAction(transition, 1);
  assert.deepEqual(readyIds(transition), [2, 3]);
  transition = runAction(transition, 2);
  assert.deepEqual(readyIds(transition), [3]);
  transition = runAction(runAction(transition, 3), 4);
  assert.ok(isFinished(transition) && isComplete(transition));
});

test("transition: the dependents of a failed action never start, and the transition ends incomplete", () => {
  let transition = runAction(beginTransition(1, DIAMOND), 1);
  transition = runAction(runAction(transition, 2, false), 3);
  assert.deepEqual(readyIds(transition), []);
  assert.ok(isFinished(transition) && !isComplete(transition));
});

test("transition: after an abort nothing starts, and it ends when the last running action does", () => {
  let transition = actionStarted(runAction(beginTransition(1, DIAMOND), 1), 2);
  transition = markAborted(markAborted(transition, "first"), "second");
  assert.deepEqual(readyIds(transition), []);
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
    actions: [clearAction(1), pseudoAction(2, 1), { ...clearAction(3, 2), urgent: true as const }, clearAction(4, 2)],
  };
  let transition = markAborted(actionStarted(beginTransition(1, graph), 1), "status changed");
  assert.deepEqual(readyIds(transition), []);
  transition = actionEnded(transition, 1, true);
  assert.equal(isFinished(transition), false);
  transition = runAction(transition, 2);
  assert.deepEqual(readyIds(transition), [3]);
  transition = runAction(transition, 3);
  assert.ok(isFinished(transition));
});

function operation(id: number, name: string, node: string): ResourceAction {
  const agent = { class: "ocf", provider: "test", type: "Dummy" } as const;
  const defaults = { interval: 0, timeoutMs: 20_000, expectedRc: 0, params: {}, digest: "" };
  return {
    kind: "resource",
    id,
    after: [],
    node,
    instance: `r${id}`,
    resource: `r${id}`,
    agent,
    operation: name,
    ...defaults,
  };
}

test("transition: batch-limit limits concurrent resource operations only", () => {
  const starts = [1, 2, 3].map((id) => operation(id, "start", "a"));
  let transition = beginTransition(1, { actions: [...starts, clearAction(4)], batchLimit: 2 });
  assert.deepEqual(readyIds(transition), [1, 2, 4]);
  transition = actionStarted(actionStarted(runAction(transition, 4), 1), 2);
  assert.deepEqual(readyIds(transition), []);
  assert.equal(isFinished(transition), false);
  assert.deepEqual(readyIds(actionEnded(transition, 1, true)), [3]);
});

test("transition: migration-limit limits concurrent migrations on each node", () => {
  const actions = [operation(1, "migrate_to", "a"), operation(2, "migrate_to", "a"), operation(3, "migrate_to", "b")];
  const transition = beginTransition(1, { actions: [...actions, operation(4, "start", "a")], migrationLimit: 1 });
  assert.deepEqual(readyIds(transition), [1, 3, 4]);
  assert.deepEqual(readyIds(runAction(transition, 1)), [2, 3, 4]);
});
