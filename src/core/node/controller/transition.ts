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

import type { Configuration } from "../../cib/configuration.js";
import { forgettingChanges } from "../../cib/operations/migrations.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { describeSchedulerError } from "../../cib/status.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import { fencerDeadline, nextRetryTime } from "../../resources/fencing/fencer.js";
import type { FencerState } from "../../resources/fencing/fencer-state.js";
import { hasEnabledDevice } from "../../resources/fencing/plan.js";
import type { TransitionPlan } from "../../resources/planner/scheduler-job.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { type ChangeKind, changeCode, describeAction, type SummaryLine } from "../../resources/scheduler/graph.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { clusterOptions } from "../../resources/scheduler/resolve/cluster-options.js";
import { resumedFailures } from "../../resources/scheduler/suspended-failures.js";
import { resourceFailureAttributes } from "../../resources/transition/clear-history.js";
import {
  anyReady,
  beginTransition,
  isComplete,
  isFinished,
  runningActions,
  type Transition,
} from "../../resources/transition/transition.js";
import { metadataDeadline } from "../fencer/agent-profiles.js";
import { driveFencer } from "../fencer/dispatch.js";
import { awaitsRestartForQuorum } from "../fencer/restart-grace.js";
import { forgetTrigger, journalTransitionEnd, journalTransitionStart } from "../journal/dc-events.js";
import { appendEntry } from "../journal/replication.js";
import { usesLeases } from "../leases/addresses.js";
import { recordUncommittedMembers } from "../quorum/uncommitted-members.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition } from "./abort.js";
import { publishAddressHolders } from "./address-holders.js";
import { abortIfOnlyDelayed, backoffDeadline, retryDelayMs } from "./backoff.js";
import { dispatchReadyActions, isDispatchLimitReached } from "./dispatch.js";
import { endFailedDrains } from "./failed-drains.js";
import { abortTimerDeadline, mustWaitFor, trackInFlightActions } from "./in-flight-actions.js";
import { abortIfScoreIsMissing } from "./promotion-scores.js";
import { remainderOf, requestChangedProxies } from "./restart-requests.js";
import { publishRetries } from "./retries.js";
import { cancelRevalidation, handleRevalidationResult, mayStartOutdated, startRevalidation } from "./revalidation.js";
import { currentSchedulerInput, mayMissDeletedResource } from "./scheduler-input.js";
import { abortIfOnlySlowActions, unfinishedRequests, waitsOnlyForSlowActions } from "./slow-actions.js";
import { pruneStartDelays, startDelayDeadline } from "./start-delay.js";
import type { DcState, SchedulerRequest, StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** A larger change of the offset between wall clock and monotonic clock means that the clock was set. */
const CLOCK_JUMP_MS = 5000;

/** Dispatches ready actions, ends a finished transition and starts the next scheduler run, until all must wait. */
export function advanceTransition(context: StepContext): void {
  while (context.state.dc?.phase === "ready" && !isDispatchLimitReached(context)) {
    startRevalidation(context);
    abortIfScoreIsMissing(context);
    const transition = context.dc.controller.transition;
    if (transition && !canFinish(context, transition)) {
      if (dispatchReadyActions(context, transition)) continue;
      if (!abortIfOnlyDelayed(context, transition) && !abortIfOnlySlowActions(context, transition)) return;
    } else if (transition) {
      finishTransition(context, transition);
    } else if (
      context.dc.controller.rescheduleReason !== undefined &&
      context.dc.controller.schedulerRun === undefined &&
      !mayMissDeletedResource(context) &&
      metadataDeadline(context.state, context.now.mono) === Number.POSITIVE_INFINITY
    ) {
      startSchedulerRun(context, context.dc.controller.rescheduleReason);
    } else {
      return;
    }
  }
}

function canFinish(context: StepContext, transition: Transition): boolean {
  if (transition.aborted === undefined) return isFinished(transition);
  return !anyReady(transition) && !runningActions(transition).some((action) => mustWaitFor(context, action));
}

function finishTransition(context: StepContext, transition: Transition): void {
  const description = isComplete(transition)
    ? "complete"
    : transition.aborted === undefined
      ? "finished with failures"
      : `aborted: ${transition.aborted}`;
  const outcome = isComplete(transition) ? "complete" : transition.aborted === undefined ? "failed" : "aborted";
  const abortCause = outcome === "aborted" ? storedText(transition.aborted ?? "") : undefined;
  context.trace(
    "info",
    `transition.${outcome}`,
    { id: transition.id, cause: abortCause },
    `${transition.id} ${description}`,
  );
  journalTransitionEnd(context, transition, transition.aborted);
  cancelRevalidation(context);
  trackInFlightActions(context, transition);
  const hadRealActions = transition.graph.actions.some((action) => action.kind !== "pseudo");
  const completionReason =
    isComplete(transition) && hadRealActions
      ? traceCause(context, cause("transition-complete", [], "previous transition completed"))
      : undefined;
  setControllerState(context, {
    transition: undefined,
    rescheduleReason:
      context.dc.controller.rescheduleReason ?? context.dc.controller.lastInFlightResult ?? completionReason,
    lastInFlightResult: undefined,
  });
}

function startSchedulerRun(context: StepContext, reason: string): void {
  setControllerState(context, { rescheduleReason: undefined, isPlanned: false });
  recordUncommittedMembers(context);
  const input = currentSchedulerInput(context);
  // no-quorum-policy is suspended. The end of the wait, or the next view, runs the scheduler again.
  if (!input.quorate && awaitsRestartForQuorum(context)) return;
  const waitMs = remainingDeadtimeMs(context, input);
  if (waitMs > 0 && !usesLeases(context.state)) {
    setControllerState(context, { recheckAt: context.now.mono + waitMs });
    return;
  }
  const correlationId = context.allocateCorrelationId();
  const saveAs = `${Math.floor(input.now)}-${correlationId}`;
  setControllerState(context, {
    schedulerRun: { correlationId, reason, saveAs },
    lastSchedulerInput: input,
    clockOffset: clockOffsetMs(context),
  });
  context.emit({ kind: "run-scheduler", correlationId: correlationId, job: { kind: "decide", input, saveAs } });
}

/**
 * Starts the transition of a scheduler result, unless the input has changed since the run began.
 * Returns true if the result shows that the cluster is idle.
 */
export function handleTransitionPlan(context: StepContext, correlationId: number, plan: TransitionPlan): boolean {
  endFailedDrains(context, plan.failedDrains);
  if (handleRevalidationResult(context, correlationId, plan)) return false;
  const { schedulerRun, discardedRuns, lastSchedulerInput } = context.dc.controller;
  if (schedulerRun?.correlationId !== correlationId) return false;
  if (!mayStartOutdated(plan)) cancelRevalidation(context);
  const isOutdated = context.dc.controller.rescheduleReason !== undefined;
  setControllerState(context, {
    schedulerRun: undefined,
    schedulerFailures: 0,
    discardedRuns: isOutdated ? discardedRuns + 1 : 0,
  });
  reportSchedulerError(context, plan.error);
  if (isOutdated || reprobeResumedFailures(context, plan) || requestChangedProxies(context, plan)) return false;
  const waitMs = lastSchedulerInput ? remainingDeadtimeMs(context, lastSchedulerInput) : 0;
  publishStartupWait(context, waitMs);
  if (waitMs <= 0) publishAddressHolders(context, plan.addressHolders);
  if (waitMs <= 0) return startTransition(context, plan, schedulerRun);
  setControllerState(context, { recheckAt: context.now.mono + waitMs });
  executeProbes(context, plan, schedulerRun);
  return false;
}

/** Returns true if the plan is void, because it would recover from failures that maintenance has made obsolete. */
function reprobeResumedFailures(context: StepContext, { repairableFailures }: TransitionPlan): boolean {
  const resumed = resumedFailures(context.dc.controller.repairableFailures, repairableFailures);
  setControllerState(context, { repairableFailures });
  for (const { resource, node } of resumed) {
    const { operations = {}, attributes = {} } = context.state.status.nodes[node] ?? {};
    const keys = Object.entries(operations).flatMap(([key, record]) =>
      record.resource === resource && record.outcome !== "pending" ? key : [],
    );
    const records = { attributes: resourceFailureAttributes(attributes, resource), operations: keys };
    changeStatus(context, forgettingChanges(context.state.status.nodes, node, records), { kind: "nothing" });
    abortTransition(context, cause("managed-again", [resource, node], `${resource} on ${node} is managed again`));
  }
  return resumed.length > 0;
}

function publishStartupWait(context: StepContext, waitMs: Millis): void {
  const isWaiting = waitMs > 0;
  if (isWaiting === (context.state.status.startupWaitUntil !== undefined)) return;
  const end = isWaiting ? { until: Math.round(context.now.wall + waitMs) } : {};
  changeStatus(context, [{ kind: "startup-wait", ...end }], { kind: "nothing" });
}

/**
 * Executes only the plan's probes. A restarted daemon renews an inherited lease once a probe has found the address, and
 * the lease would not outlast dc-deadtime. The other resources are probed too, because the address may depend on them.
 */
function executeProbes(context: StepContext, plan: TransitionPlan, run: SchedulerRequest): void {
  const { leased } = context.state.leases.holder;
  const actions = plan.graph.actions
    .filter((action) => action.kind === "resource")
    .filter((action) => isProbe(action) && (action.after.length === 0 || leased.includes(action.resource)))
    .map((action) => ({ ...action, after: [] }));
  if (actions.length > 0) executePlan(context, { ...plan, graph: { ...plan.graph, actions }, summary: [] }, run);
}

/** Leaves all resources as they are. The scheduler runs again after the next change, or after a backoff. */
export function handleSchedulerFailure(context: StepContext, correlationId: number, error: string): void {
  if (
    handleRevalidationResult(context, correlationId, undefined) ||
    context.dc.controller.schedulerRun?.correlationId !== correlationId
  )
    return;
  const schedulerFailures = context.dc.controller.schedulerFailures + 1;
  setControllerState(context, {
    schedulerRun: undefined,
    schedulerFailures,
    recheckAt: context.now.mono + retryDelayMs(schedulerFailures),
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

function startTransition(context: StepContext, plan: TransitionPlan, run: SchedulerRequest): boolean {
  const fenceTargets = plan.graph.actions.flatMap((action) =>
    action.kind === "fence" && action.action !== "on" ? [action.node] : [],
  );
  driveFencer(context, { kind: "scheduled", targets: fenceTargets });
  setControllerState(context, { isPlanned: true, recheckAt: context.now.mono + recheckDelayMs(context, plan) });
  logNewWarnings(context, plan);
  publishRetries(context, plan.retries);
  pruneStartDelays(context, plan.graph.actions);
  if (plan.graph.actions.length === 0) {
    forgetTrigger(context);
    return !clearOneShotRequests(context, plan);
  }
  const transition = executePlan(context, plan, run);
  return waitsOnlyForSlowActions(context, transition) && !clearOneShotRequests(context, plan);
}

function executePlan(context: StepContext, plan: TransitionPlan, run: SchedulerRequest): Transition {
  const transition = beginTransition(context.dc.controller.nextTransitionId, plan.graph);
  setControllerState(context, { transition, nextTransitionId: transition.id + 1 });
  logTransitionStart(context, transition, plan, run.reason);
  journalTransitionStart(context, transition, plan, run);
  return transition;
}

/** Returns the time until the scheduler runs again without an event, or Infinity for never. */
function recheckDelayMs({ dc, now }: StepContext, { recheckAt = Number.POSITIVE_INFINITY }: TransitionPlan): Millis {
  const intervalMs =
    clusterProperty(dc.replication.revision.configuration, "cluster-recheck-interval") || Number.POSITIVE_INFINITY;
  // A time that had already passed when the scheduler ran would make the DC spin.
  const isFuture = recheckAt > (dc.controller.lastSchedulerInput?.now ?? now.wall);
  return Math.min(intervalMs, isFuture ? Math.max(0, recheckAt - now.wall) : retryDelayMs(1));
}

function logNewWarnings(context: StepContext, { warnings }: TransitionPlan): void {
  for (const warning of warnings)
    if (!context.dc.controller.warnings.includes(warning)) context.trace("warn", "transition.warning", {}, warning);
  setControllerState(context, { warnings });
}

/**
 * Returns the remaining dc-deadtime in ms, or at most 0 if there is no need to wait. After a full cluster start, slow
 * nodes get this long to join before they are fenced and resources that they might be running are started elsewhere.
 */
function remainingDeadtimeMs(context: StepContext, input: ScheduleInput): number {
  const { configuration, status, quorate, now } = input;
  if (isDeadtimePointless(context, configuration)) return 0;
  const hasUnseenNodes = Object.values(status.nodes).some((node) => node.state === "unseen");
  const deadtimeEndsAt = context.state.startedAt + clusterProperty(configuration, "dc-deadtime");
  const mayRecover = quorate || clusterOptions(configuration, now)["no-quorum-policy"] === "ignore";
  if (!hasUnseenNodes || !mayRecover || deadtimeEndsAt <= context.now.mono) return 0;
  // Without a device no node is fenced, and whatever can start is protected by a lease or harmless to run twice.
  return tryView(input)?.settings.runsWithoutDevice ? 0 : deadtimeEndsAt - context.now.mono;
}

/**
 * Returns true in availability mode if fencing is enabled but has no device. Waiting for the peer is then pointless:
 * nothing is fenced, whatever needs fencing waits anyway, and addresses are probed.
 */
function isDeadtimePointless({ state }: StepContext, configuration: Configuration): boolean {
  if (!isAvailabilityMode(configuration, state.membershipConfig)) return false;
  const hasDevice = Object.keys(state.membershipConfig.nodes).some((node) => hasEnabledDevice(configuration, node));
  return clusterProperty(configuration, "stonith-enabled") && !hasDevice;
}

function logTransitionStart(context: StepContext, transition: Transition, plan: TransitionPlan, reason: string): void {
  const clears = plan.graph.actions.filter((action) => action.kind === "clear");
  const clearDescriptions = clears.map(describeAction);
  const actions = [
    ...plan.summary.map(changeCode),
    ...clears.map(({ scope, resource, node, retry }) => `${retry ? "retry" : `clear-${scope}`}:${resource}@${node}`),
  ];
  const changes =
    [...plan.summary.map(formatSummaryLine), ...clearDescriptions].join("; ") || "probes and monitors only";
  context.trace(
    "info",
    "transition.started",
    { id: transition.id, cause: storedText(reason), actions },
    `${transition.id} started (${reason}): ${changes}`,
  );
  for (const line of plan.summary) {
    const because = line.because.join("; ");
    const fields = { action: changeCode(line), because: line.causes };
    if (because)
      context.trace(
        "info",
        "transition.reason",
        fields,
        `${transition.id}: ${formatSummaryLine(line)} because ${because}`,
      );
  }
}

/** Changes that do not move the resource, so that only one node is named. */
const IN_PLACE_CHANGES: readonly ChangeKind[] = ["promote", "demote", "reload"];

function formatSummaryLine(line: SummaryLine): string {
  const from = line.from === undefined ? "" : ` from ${line.from}`;
  const to = line.to === undefined ? "" : ` to ${line.to}`;
  if (IN_PLACE_CHANGES.includes(line.change) && line.to === line.from)
    return `${line.change} ${line.subject} on ${line.to}`;
  if (line.change === "start" && line.to !== undefined) return `start ${line.subject} on ${line.to}`;
  if (line.change === "stop" && line.from !== undefined) return `stop ${line.subject} on ${line.from}`;
  return `${line.change} ${line.subject}${from}${to}`;
}

/** Removes the one-shot requests for which a run found nothing to do. Returns false if there were none. */
function clearOneShotRequests(context: StepContext, plan: TransitionPlan): boolean {
  const requests = context.state.status.oneShotRequests;
  const unfinished = unfinishedRequests(context, plan.graph);
  const oneShotRequests = requests.flatMap((each) =>
    unfinished.includes(each) ? each : (remainderOf(each, plan) ?? []),
  );
  if (deepEqual(oneShotRequests, requests)) return false;
  changeStatus(context, [{ kind: "one-shot-requests", oneShotRequests }], { kind: "nothing" });
  abortTransition(context, cause("requests-done", [], "pending move, restart and fence requests completed"));
  return true;
}

/** Returns the monotonic time at which the controller's next timer expires, or Infinity. */
export function controllerDeadline(dc: DcState, fencer: FencerState, steppedAt: number): number {
  if (dc.phase !== "ready") return Number.POSITIVE_INFINITY;
  const abortDeadline = abortTimerDeadline(dc, steppedAt);
  return Math.min(
    dc.controller.recheckAt,
    fencerDeadline(fencer),
    nextRetryTime(fencer, steppedAt),
    abortDeadline,
    backoffDeadline(dc, steppedAt),
    startDelayDeadline(dc, steppedAt),
  );
}

/**
 * Returns the wall clock minus the monotonic clock, in ms. Failure timeouts and constraint lifetimes use the wall
 * clock, so the scheduler must run again when this offset jumps.
 */
function clockOffsetMs({ now }: StepContext): number {
  return now.wall - now.mono;
}

/** Handles the DC's timers: fencing timeouts and retries, clock changes and the recheck timer. */
export function handleControllerTimers(context: StepContext): void {
  const { mono } = context.now;
  if (fencerDeadline(context.state.fencer.coordinator) <= mono) driveFencer(context, { kind: "time" });
  if (Math.abs(clockOffsetMs(context) - context.dc.controller.clockOffset) > CLOCK_JUMP_MS) {
    setControllerState(context, { clockOffset: clockOffsetMs(context) });
    abortTransition(context, cause("clock-changed", [], "the DC's system clock changed"));
  }
  if (context.dc.controller.recheckAt <= mono) {
    setControllerState(context, { recheckAt: Number.POSITIVE_INFINITY });
    abortTransition(context, cause("recheck-timer", [], "recheck timer expired"));
  }
  if (nextRetryTime(context.state.fencer.coordinator, context.state.steppedAt) <= mono)
    abortTransition(context, cause("fencing-retry", [], "retrying failed fencing"));
}
