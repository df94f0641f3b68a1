/**
 * The execution state of a transition graph: which actions are ready, which are in flight, and when it is finished.
 *
 * Never: an action starts before all its prerequisites have succeeded.
 * Never: an action starts after an abort, except urgent ones (clone notifications) and pseudo-actions.
 *
 * An abort does not cancel actions in flight, because they cannot be undone. The next graph is computed from their
 * results.
 */
import { type Action, describeAction, type ResourceAction, type TransitionGraph } from "../scheduler/graph.js";
import { Progress } from "./progress.js";

export interface Transition {
  /** Increases with each transition of a DC. */
  readonly id: number;
  readonly graph: TransitionGraph;
  /** Treat as immutable: copy it before changing it. */
  readonly progress: Progress;
  readonly hasUrgent: boolean;
  /** The reason for the abort, if the transition was aborted. */
  readonly aborted?: string;
}

export function beginWalk(id: number, graph: TransitionGraph): Transition {
  return { id, graph, progress: Progress.of(graph.actions), hasUrgent: graph.actions.some(({ urgent }) => urgent) };
}

/** Actions that may start, in the order of the graph. Delayed actions do not count towards its limits. */
export function readyActions(walk: Transition, isDelayed?: (action: Action) => boolean): readonly Action[] {
  if (walk.aborted !== undefined && !walk.hasUrgent) return [];
  const ready = walk.progress
    .ready()
    .flatMap((position) => walk.graph.actions[position] ?? [])
    .filter((action) => !isDelayed?.(action));
  const wanted = walk.aborted === undefined ? ready : ready.filter(({ kind, urgent }) => urgent || kind === "pseudo");
  const { atOnce, migrationsAtOnce } = walk.graph;
  return atOnce === undefined && migrationsAtOnce === undefined ? wanted : withinLimits(walk, wanted);
}

/** Applies `batch-limit` and `migration-limit`. Actions over a limit stay ready for a later call. */
function withinLimits(walk: Transition, ready: readonly Action[]): readonly Action[] {
  const { atOnce = Number.POSITIVE_INFINITY, migrationsAtOnce = Number.POSITIVE_INFINITY } = walk.graph;
  const begun = runningActions(walk).filter(({ kind }) => kind === "resource");
  return ready.filter((action) => {
    if (action.kind !== "resource") return true;
    const migrations = begun.filter((other) => isMigration(other) && other.node === action.node).length;
    if (begun.length >= atOnce || (isMigration(action) && migrations >= migrationsAtOnce)) return false;
    begun.push(action);
    return true;
  });
}

function isMigration(action: Action): action is ResourceAction {
  return action.kind === "resource" && /^migrate_(to|from)$/.test(action.operation);
}

export function actionStarted(walk: Transition, id: number): Transition {
  const progress = walk.progress.copy();
  progress.start(id);
  return { ...walk, progress };
}

export function actionEnded(walk: Transition, id: number, succeeded: boolean): Transition {
  const progress = walk.progress.copy();
  progress.end(id, succeeded);
  return { ...walk, progress };
}

/** Marks the transition as aborted. Keeps the first reason, which is the root cause. */
export function abortWalk(walk: Transition, why: string): Transition {
  return walk.aborted === undefined ? { ...walk, aborted: why } : walk;
}

/** Whether no action is in flight and none can start. */
export function isOver(walk: Transition): boolean {
  return !walk.progress.anyRunning && (walk.aborted === undefined ? !walk.progress.anyReady : !anyReady(walk));
}

export function anyReady(walk: Transition): boolean {
  return readyActions(walk).length > 0;
}

/** Whether every action has succeeded. */
export function isComplete(walk: Transition): boolean {
  return walk.progress.complete;
}

export function runningActions(walk: Transition): readonly Action[] {
  return walk.graph.actions.filter((action) => walk.progress.stateOf(action.id) === "running");
}

/** Summarizes a transition for status output: `transition 7: start vip on lb2, fence lb1 (reboot)`. */
export function describeWalk(walk: Transition): string {
  const under = runningActions(walk).map(describeAction).join(", ");
  const aborted = walk.aborted === undefined ? "" : ` (aborted: ${walk.aborted})`;
  const [delayed] = under ? [] : readyActions(walk);
  const idle = delayed ? `waiting to retry ${describeAction(delayed)}` : "nothing under way";
  return `transition ${walk.id}: ${under || idle}${aborted}`;
}
