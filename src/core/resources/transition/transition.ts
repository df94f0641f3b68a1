/**
 * The execution state of a transition graph: which actions are ready, which are in flight, and when it is finished.
 *
 * Never: an action starts before all its prerequisites have succeeded.
 * Never: an action starts after an abort, except urgent ones (clone notifications) and pseudo-actions.
 *
 * An abort does not cancel actions in flight, because they cannot be undone. The next graph is computed from their
 * results.
 */

import { implementsLease, isRoutedAddress } from "../../cib/agent-traits.js";
import { startDelayMs } from "../../cib/options/first-run.js";
import { type Action, describeAction, type ResourceAction, type TransitionGraph } from "../scheduler/graph.js";
import { GraphProgress } from "./progress.js";

export interface Transition {
  /** Increases with each transition of a DC. */
  readonly id: number;
  readonly graph: TransitionGraph;
  /** Treat as immutable: copy it before changing it. */
  readonly progress: GraphProgress;
  /** The graph has actions that still run after an abort (clone notifications). */
  readonly hasUrgent: boolean;
  /** The reason for the abort, if the transition was aborted. */
  readonly aborted?: string;
}

export function beginTransition(id: number, graph: TransitionGraph): Transition {
  return {
    id,
    graph,
    progress: GraphProgress.of(graph.actions),
    hasUrgent: graph.actions.some(({ urgent }) => urgent),
  };
}

/** Returns the actions that may start, in the order of the graph. Delayed actions do not count towards its limits. */
export function readyActions(transition: Transition, isDelayed?: (action: Action) => boolean): readonly Action[] {
  if (transition.aborted !== undefined && !transition.hasUrgent) return [];
  const ready = transition.progress
    .ready()
    .flatMap((position) => transition.graph.actions[position] ?? [])
    .filter((action) => !isDelayed?.(action));
  const eligible =
    transition.aborted === undefined ? ready : ready.filter(({ kind, urgent }) => urgent || kind === "pseudo");
  const { batchLimit, migrationLimit } = transition.graph;
  const paced = withinHandoverLimit(transition, eligible);
  return batchLimit === undefined && migrationLimit === undefined ? paced : withinLimits(transition, paced);
}

/** New connections wait between the two halves of a handover, for longer the more addresses move at once. */
export const MAX_CONCURRENT_HANDOVERS = 16;

/**
 * Returns the ready actions without the new handovers that must wait for the limit. Their addresses are still served,
 * so the wait costs clients nothing.
 */
function withinHandoverLimit(transition: Transition, ready: readonly Action[]): readonly Action[] {
  const waiting = ready.filter((action) => isHandover(action) && action.operation === "migrate_to");
  if (waiting.length === 0) return ready;
  const begun = [...runningActions(transition), ...ready].filter(isHandover).length - waiting.length;
  // Filling each free place at once would split the waves into ever smaller ones, and only a wave shares its work.
  const room = MAX_CONCURRENT_HANDOVERS - begun;
  const beginsWave = room > begun || room >= waiting.length;
  const held = new Set(waiting.slice(beginsWave ? room : 0));
  return ready.filter((action) => !held.has(action));
}

function isHandover(action: Action): action is ResourceAction {
  return isMigration(action) && implementsLease(action.agent) && !isRoutedAddress(action.agent);
}

/** Applies `batch-limit` and `migration-limit`. Actions over a limit stay ready for a later call. */
function withinLimits(transition: Transition, ready: readonly Action[]): readonly Action[] {
  const { batchLimit = Number.POSITIVE_INFINITY, migrationLimit = Number.POSITIVE_INFINITY } = transition.graph;
  const inFlight = runningActions(transition).filter(({ kind }) => kind === "resource");
  return ready.filter((action) => {
    if (action.kind !== "resource") return true;
    const migrations = inFlight.filter((other) => isMigration(other) && other.node === action.node).length;
    if (inFlight.length >= batchLimit || (isMigration(action) && migrations >= migrationLimit)) return false;
    inFlight.push(action);
    return true;
  });
}

function isMigration(action: Action): action is ResourceAction {
  return action.kind === "resource" && /^migrate_(to|from)$/.test(action.operation);
}

export function actionStarted(transition: Transition, id: number): Transition {
  const progress = transition.progress.copy();
  progress.start(id);
  return { ...transition, progress };
}

export function actionEnded(transition: Transition, id: number, succeeded: boolean): Transition {
  const progress = transition.progress.copy();
  progress.end(id, succeeded);
  return { ...transition, progress };
}

/** Marks the transition as aborted. Keeps the first reason, which is the root cause. */
export function markAborted(transition: Transition, reason: string): Transition {
  return transition.aborted === undefined ? { ...transition, aborted: reason } : transition;
}

/** Returns whether no action is in flight and none can start. */
export function isFinished(transition: Transition): boolean {
  return (
    !transition.progress.anyRunning &&
    (transition.aborted === undefined ? !transition.progress.anyReady : !anyReady(transition))
  );
}

export function anyReady(transition: Transition): boolean {
  return readyActions(transition).length > 0;
}

/** Returns whether every action has succeeded. */
export function isComplete(transition: Transition): boolean {
  return transition.progress.complete;
}

export function runningActions(transition: Transition): readonly Action[] {
  return transition.graph.actions.filter((action) => transition.progress.stateOf(action.id) === "running");
}

/** Summarizes a transition for status output: `transition 7: start vip on lb2, fence lb1 (reboot)`. */
export function describeTransition(transition: Transition): string {
  const running = runningActions(transition).map(describeAction).join(", ");
  const aborted = transition.aborted === undefined ? "" : ` (aborted: ${transition.aborted})`;
  const [delayed] = running ? [] : readyActions(transition);
  const idle = delayed ? `waiting ${describeDelay(delayed)} ${describeAction(delayed)}` : "no actions in flight";
  return `transition ${transition.id}: ${running || idle}${aborted}`;
}

function describeDelay(action: Action): string {
  if (action.kind !== "resource") return "to retry";
  if (action.successor !== undefined) return `for the provider to switch to ${action.successor} before`;
  return startDelayMs(action.params) > 0 ? "for the start-delay of" : "to retry";
}
