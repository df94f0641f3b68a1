/**
 * Walks a transition graph: what may start now, what that makes possible, and when it is over.
 *
 * In: a graph, and how its actions end.   Out: actions that are ready.
 * Never: an action starts before all that it waits for has succeeded; anything new starts after an abort, but for what is urgent,
 * and the points on the way there: copies are told of what was done.
 * Why an abort only stops new actions: what is under way cannot be taken back. The next graph is computed from its
 * result, when the last of it has come in.
 */
import { type Action, describeAction, type ResourceAction, type TransitionGraph } from "../scheduler/graph.js";
import { Progress } from "./progress.js";

export interface Transition {
  /** Counts the transitions of a DC. */
  readonly id: number;
  readonly graph: TransitionGraph;
  /** Never changed once it is here. */
  readonly progress: Progress;
  readonly hasUrgent: boolean;
  /** Why no more actions start. */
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

/** What is too much now is ready again when something has ended. */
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

/** The first reason stays: it is what a person wants to read. */
export function abortWalk(walk: Transition, why: string): Transition {
  return walk.aborted === undefined ? { ...walk, aborted: why } : walk;
}

/** Nothing is under way and nothing can start any more. */
export function isOver(walk: Transition): boolean {
  return !walk.progress.anyRunning && (walk.aborted === undefined ? !walk.progress.anyReady : !anyReady(walk));
}

export function anyReady(walk: Transition): boolean {
  return readyActions(walk).length > 0;
}

/** Over, with every action done. */
export function isComplete(walk: Transition): boolean {
  return walk.progress.complete;
}

export function runningActions(walk: Transition): readonly Action[] {
  return walk.graph.actions.filter((action) => walk.progress.stateOf(action.id) === "running");
}

/** As in `transition 7: start vip on lb2, fence lb1`; for people. */
export function describeWalk(walk: Transition): string {
  const under = runningActions(walk).map(describeAction).join(", ");
  const aborted = walk.aborted === undefined ? "" : ` (aborted: ${walk.aborted})`;
  const [delayed] = under ? [] : readyActions(walk);
  const idle = delayed ? `waiting to retry ${describeAction(delayed)}` : "nothing under way";
  return `transition ${walk.id}: ${under || idle}${aborted}`;
}
