/**
 * The DC's control loop: runs the scheduler and executes the resulting transition.
 *
 * A change to the scheduler's input aborts the current transition, so that no further actions start. The next scheduler
 * run waits for running operations (in-flight-actions.ts), but not for fencing: the fencer continues on its own, and
 * the next graph contains the same fence action.
 *
 * Never: a fence action, or an action that could activate a resource, is dispatched before every member has recorded it
 * as pending.
 */

import { clusterProperty } from "../../cib/options/registry.js";
import { describeSchedulerError } from "../../cib/status.js";
import { fencerDeadline, nextRetryTime } from "../../fencing/fencer.js";
import type { FencerState } from "../../fencing/fencer-state.js";
import type { Millis } from "../../model/duration.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import type { TransitionPlan } from "../../planner/scheduler-job.js";
import { type Change, changeCode, describeAction, type SummaryLine } from "../../scheduler/graph.js";
import { clusterOptions } from "../../scheduler/resolve/cluster-options.js";
import type { TableFacts } from "../../scheduler/table-input.js";
import {
  anyReady,
  beginTransition,
  isComplete,
  isFinished,
  runningActions,
  type Transition,
} from "../../transition/transition.js";
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { driveFencer } from "../fencer/dispatch.js";
import { journalTransitionEnd, journalTransitionStart } from "../journal/dc-events.js";
import { appendEntry } from "../journal/replication.js";
import { recordUncommittedMembers } from "../quorum/uncommitted-members.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition } from "./abort.js";
import { backoffDeadline, endIfOnlyDelayed, retryDelay } from "./backoff.js";
import { dispatchReadyActions, isDispatchLimitReached } from "./dispatch.js";
import { isWaitedFor, leaveBehind, patienceDeadline } from "./in-flight-actions.js";
import { askAgain, endSecondThought, takeSecondThought } from "./revalidation.js";
import { scheduleInput } from "./scheduler-input.js";
import { setControllerState } from "./writer.js";

/** A larger change of the offset between wall clock and monotonic clock means that the clock was set. */
const CLOCK_SET_MS = 5000;

/** Dispatches ready actions, ends a finished transition and starts the next scheduler run, until all must wait. */
export function advanceTransition(context: StepContext): void {
  while (context.state.dc?.phase === "ready" && !isDispatchLimitReached(context)) {
    askAgain(context);
    const walk = context.dc.transition;
    if (walk && !canFinish(context, walk)) {
      if (!dispatchReadyActions(context, walk) && !endIfOnlyDelayed(context, walk)) return;
    } else if (walk) {
      finish(context, walk);
    } else if (context.dc.rescheduleReason !== undefined && context.dc.schedulerRun === undefined) {
      decide(context, context.dc.rescheduleReason);
    } else {
      return;
    }
  }
}

function canFinish(context: StepContext, walk: Transition): boolean {
  if (walk.aborted === undefined) return isFinished(walk);
  return !anyReady(walk) && !runningActions(walk).some((action) => isWaitedFor(context, action));
}

function finish(context: StepContext, walk: Transition): void {
  const how = isComplete(walk)
    ? "complete"
    : walk.aborted === undefined
      ? "ended with failures"
      : `stopped: ${walk.aborted}`;
  const outcome = isComplete(walk) ? "complete" : walk.aborted === undefined ? "failed" : "aborted";
  const abortCause = outcome === "aborted" ? storedText(walk.aborted ?? "") : undefined;
  context.trace("info", `transition.${outcome}`, { id: walk.id, cause: abortCause }, `${walk.id} ${how}`);
  journalTransitionEnd(context, walk, walk.aborted);
  endSecondThought(context);
  leaveBehind(context, walk);
  const acted = walk.graph.actions.some((action) => action.kind !== "pseudo");
  const done =
    isComplete(walk) && acted
      ? traceCause(context, cause("transition-complete", [], "the transition is complete"))
      : undefined;
  setControllerState(context, {
    transition: undefined,
    rescheduleReason: context.dc.rescheduleReason ?? context.dc.lastInFlightResult ?? done,
    lastInFlightResult: undefined,
  });
}

function decide(context: StepContext, why: string): void {
  setControllerState(context, { rescheduleReason: undefined });
  recordUncommittedMembers(context);
  const input = scheduleInput(context);
  const patience = waitsForNodes(context, input);
  if (patience > 0) {
    setControllerState(context, { recheckAt: context.now.mono + patience });
    return;
  }
  const ticket = context.allocateCorrelationId();
  setControllerState(context, {
    schedulerRun: { ticket, why },
    lastSchedulerInput: input,
    clockOffset: clockOffset(context),
  });
  context.emit({ kind: "run-scheduler", correlationId: ticket, job: { kind: "decide", input } });
}

/**
 * Starts the transition of a scheduler result, unless the input has changed since the run began.
 * Returns true if the result shows that the cluster is idle.
 */
export function takeDecision(context: StepContext, ticket: number, decision: TransitionPlan): boolean {
  if (takeSecondThought(context, ticket, decision)) return false;
  const { schedulerRun, rescheduleReason } = context.dc;
  if (schedulerRun?.ticket !== ticket) return false;
  setControllerState(context, { schedulerRun: undefined, schedulerFailures: 0 });
  reportSchedulerError(context, decision.error);
  return rescheduleReason === undefined && follow(context, decision, schedulerRun.why);
}

/** Leaves all resources as they are. The scheduler runs again after the next change, or after a backoff. */
export function takeSchedulerFailure(context: StepContext, ticket: number, error: string): void {
  if (takeSecondThought(context, ticket, undefined) || context.dc.schedulerRun?.ticket !== ticket) return;
  const schedulerFailures = context.dc.schedulerFailures + 1;
  setControllerState(context, {
    schedulerRun: undefined,
    schedulerFailures,
    recheckAt: context.now.mono + retryDelay(schedulerFailures),
  });
  reportSchedulerError(context, error);
}

/** Updates the status, journal and log when the error changes. `error` is undefined if the scheduler works. */
function reportSchedulerError(context: StepContext, error: string | undefined): void {
  if (error === context.state.status.schedulerError) return;
  const event = { kind: "scheduler", ...(error === undefined ? {} : { error }) } as const;
  changeStatus(context, [event], { kind: "nothing" });
  appendEntry(context, event);
  context.trace(
    error === undefined ? "info" : "error",
    error === undefined ? "transition.scheduler-recovered" : "transition.scheduler-failed",
    {},
    describeSchedulerError(error),
  );
}

function follow(context: StepContext, decision: TransitionPlan, why: string): boolean {
  const targets = decision.graph.actions.flatMap((action) => (action.kind === "fence" ? [action.node] : []));
  driveFencer(context, { kind: "scheduled", targets });
  setControllerState(context, { recheckAt: context.now.mono + recheckDelay(context, decision) });
  logNewWarnings(context, decision);
  if (decision.graph.actions.length === 0) return !clearOneShotRequests(context);
  const walk = beginTransition(context.dc.nextTransitionId, decision.graph);
  setControllerState(context, { transition: walk, nextTransitionId: walk.id + 1 });
  announce(context, walk, decision, why);
  journalTransitionStart(context, walk, decision, why);
  return false;
}

/** Time until the scheduler runs again without an event; Infinity for never. */
function recheckDelay({ dc, now }: StepContext, { recheckAt = Number.POSITIVE_INFINITY }: TransitionPlan): Millis {
  const interval = clusterProperty(dc.revision.configuration, "cluster-recheck-interval") || Number.POSITIVE_INFINITY;
  // A time that had already passed when the scheduler ran would make the DC spin.
  const isFuture = recheckAt > (dc.lastSchedulerInput?.now ?? now.wall);
  return Math.min(interval, isFuture ? Math.max(0, recheckAt - now.wall) : retryDelay(1));
}

function logNewWarnings(context: StepContext, { warnings }: TransitionPlan): void {
  for (const warning of warnings)
    if (!context.dc.warnings.includes(warning)) context.trace("warn", "transition.warning", {}, warning);
  setControllerState(context, { warnings });
}

/**
 * Returns the remaining dc-deadtime in ms, or at most 0 if there is no need to wait. After a full cluster start, slow
 * nodes get this long to join before they are fenced and resources that they might be running are started elsewhere.
 */
function waitsForNodes(context: StepContext, { configuration, status, quorate, now }: TableFacts): number {
  const unseen = Object.values(status.nodes).some((node) => node.state === "unseen");
  const until = context.state.startedAt + clusterProperty(configuration, "dc-deadtime");
  const mayRecover = quorate || clusterOptions(configuration, now)["no-quorum-policy"] === "ignore";
  return unseen && mayRecover ? until - context.now.mono : 0;
}

function announce(context: StepContext, walk: Transition, decision: TransitionPlan, why: string): void {
  const clears = decision.graph.actions.filter((action) => action.kind === "forget");
  const forgets = clears.map(describeAction);
  const actions = [
    ...decision.summary.map(changeCode),
    ...clears.map(({ what, resource, node }) => `clear-${what}:${resource}@${node}`),
  ];
  const changes = [...decision.summary.map(describeLine), ...forgets].join("; ") || "look and watch";
  context.trace(
    "info",
    "transition.started",
    { id: walk.id, cause: storedText(why), actions },
    `${walk.id} begins (${why}): ${changes}`,
  );
  for (const line of decision.summary) {
    const because = line.because.join("; ");
    const fields = { action: changeCode(line), because: line.causes };
    if (because)
      context.trace("info", "transition.reason", fields, `${walk.id}: ${describeLine(line)} because ${because}`);
  }
}

/** Changes that do not move the resource, so that only one node is named. */
const IN_PLACE: readonly Change[] = ["promote", "demote", "reload"];

function describeLine(line: SummaryLine): string {
  const from = line.from === undefined ? "" : ` from ${line.from}`;
  const to = line.to === undefined ? "" : ` to ${line.to}`;
  if (IN_PLACE.includes(line.change) && line.to === line.from) return `${line.change} ${line.subject} on ${line.to}`;
  if (line.change === "start" && line.to !== undefined) return `start ${line.subject} on ${line.to}`;
  if (line.change === "stop" && line.from !== undefined) return `stop ${line.subject} on ${line.from}`;
  return `${line.change} ${line.subject}${from}${to}`;
}

/** Removes the one-shot requests after a run that found nothing to do. Returns false if there were none. */
function clearOneShotRequests(context: StepContext): boolean {
  if (context.state.status.oneShotRequests.length === 0) return false;
  changeStatus(context, [{ kind: "one-shot-requests", oneShotRequests: [] }], { kind: "nothing" });
  abortTransition(context, cause("requests-done", [], "what was asked for is done"));
  return true;
}

export function decisionDeadline(dc: DcState, fencer: FencerState, steppedAt: number): number {
  if (dc.phase !== "ready") return Number.POSITIVE_INFINITY;
  const patience = patienceDeadline(dc, steppedAt);
  return Math.min(
    dc.recheckAt,
    fencerDeadline(fencer),
    nextRetryTime(fencer, steppedAt),
    patience,
    backoffDeadline(dc, steppedAt),
  );
}

/**
 * Failure timeouts and constraint lifetimes use the wall clock, so the scheduler must run again if the clock is set.
 */
function clockOffset({ now }: StepContext): number {
  return now.wall - now.mono;
}

/** Handles the DC's timers: fencing timeouts and retries, clock changes and the recheck timer. */
export function decisionTime(context: StepContext): void {
  const { mono } = context.now;
  if (fencerDeadline(context.state.fencer) <= mono) driveFencer(context, { kind: "time" });
  if (Math.abs(clockOffset(context) - context.dc.clockOffset) > CLOCK_SET_MS) {
    setControllerState(context, { clockOffset: clockOffset(context) });
    abortTransition(context, cause("clock-changed", [], "the clock of the DC was set"));
  }
  if (context.dc.recheckAt <= mono) {
    setControllerState(context, { recheckAt: Number.POSITIVE_INFINITY });
    abortTransition(context, cause("recheck-timer", [], "a timeout or a pin has run out"));
  }
  if (nextRetryTime(context.state.fencer, context.state.steppedAt) <= mono)
    abortTransition(context, cause("fencing-retry", [], "a node that could not be fenced is tried again"));
}
