/**
 * Operations that a transition leaves behind. One that is given up waits for what it has ordered, since most operations are short; but a database
 * that takes a minute to start must not keep an address from being recovered for so long.
 *
 * In: a transition that is given up, the time.   Out: whether the next decision still waits; and what it orders that is under way already.
 * The scheduler knows them from their intents: what is being started there is to be started, what depends on it waits. Where the next transition
 * wants the same, it waits for what runs instead of ordering it again.
 * Never: a migration is left behind, whose two ends belong together; nor what has not been ordered yet, because a member has not got its intent.
 */

import type { Millis } from "../../model/duration.js";
import { type Cause, traceCause } from "../../model/trace.js";
import type { Action, ResourceAction } from "../../scheduler/graph.js";
import { runningActions, type Transition } from "../../transition/transition.js";
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import type { InFlightActions } from "./state.js";
import { setControllerState } from "./writer.js";

/** For which the next decision waits. */
const PATIENCE_MS: Millis = 200;

/** The transition under way has been given up. */
export function beginPatience(context: StepContext): void {
  setControllerState(context, { abortDeadline: context.now.mono + PATIENCE_MS });
}

export function patienceDeadline({ transition, abortDeadline }: DcState, steppedAt: number): number {
  return transition?.aborted !== undefined && abortDeadline > steppedAt ? abortDeadline : Number.POSITIVE_INFINITY;
}

export function isWaitedFor({ dc, now }: StepContext, action: Action): boolean {
  if (action.kind === "fence") return false;
  if (now.mono < dc.abortDeadline || action.kind !== "resource" || action.operation.startsWith("migrate_")) return true;
  return Object.values(dc.pendingBroadcasts).some(({ then }) => then.kind === "execute");
}

export function leaveBehind(context: StepContext, walk: Transition): void {
  const running = new Map(runningActions(walk).flatMap((each) => (each.kind === "resource" ? [[each.id, each]] : [])));
  const left = Object.entries(context.dc.calls).flatMap(([call, id]) => {
    const action = running.get(id);
    return action ? [[call, action] as const] : [];
  });
  setControllerState(context, {
    calls: {},
    inFlightActions: { ...context.dc.inFlightActions, ...Object.fromEntries(left) },
  });
}

/**
 * False: nothing like that is under way. What is ordered instead follows what still is of that resource there, or ends it: from then on that is
 * over for the DC.
 */
export function goOnWith(context: StepContext, action: ResourceAction): boolean {
  const found = Object.entries(context.dc.inFlightActions).find(([, left]) => isSame(left, action));
  if (!found) {
    overtake(context, action);
    return false;
  }
  const [call] = found;
  setControllerState(context, {
    calls: { ...context.dc.calls, [call]: action.id },
    inFlightActions: without(context.dc.inFlightActions, call),
  });
  return true;
}

/** What is cancelled may never say how it ended. */
export function overtake(context: StepContext, { node, resource }: ResourceAction): void {
  const all = Object.entries(context.dc.inFlightActions);
  const others = all.filter(([, left]) => left.node !== node || left.resource !== resource);
  if (others.length < all.length) setControllerState(context, { inFlightActions: Object.fromEntries(others) });
}

function isSame(a: ResourceAction, b: ResourceAction): boolean {
  return (
    a.node === b.node &&
    a.resource === b.resource &&
    a.operation === b.operation &&
    a.interval === b.interval &&
    JSON.stringify(a.params) === JSON.stringify(b.params)
  );
}

/** True: the transition under way goes on, and all is looked at anew when it is over. */
export function endLeftBehind(context: StepContext, call: string, result: Cause): boolean {
  const { inFlightActions, transition } = context.dc;
  if (!Object.hasOwn(inFlightActions, call)) return false;
  setControllerState(context, {
    inFlightActions: without(inFlightActions, call),
    lastInFlightResult: transition && traceCause(context, result),
  });
  return transition !== undefined;
}

function without(all: InFlightActions, call: string): InFlightActions {
  const { [call]: _ended, ...others } = all;
  return others;
}
