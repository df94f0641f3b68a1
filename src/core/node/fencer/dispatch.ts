/**
 * Connects the DC to the fencer state machine (core/resources/fencing): passes it the fence and unfence actions of a transition,
 * and executes its effects.
 *
 * Never: a device is told to fence before every member has recorded the action; the last remaining node fences itself.
 */

import { unconfirmedFromSource } from "../../cib/operations/migrations.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { type FencingAction, NEW_NODE_STATUS, type NodeStatus, type OneShotRequest } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { memberNames } from "../../cluster/membership/view.js";
import { assertNever } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { FenceAgentSpec } from "../../resources/fencing/agent-call.js";
import { resetFencer, stepFencer } from "../../resources/fencing/fencer.js";
import type { FencerEffect, FencerEnvironment, FencerInput } from "../../resources/fencing/fencer-state.js";
import { interruptedAttempts, resetBackoff } from "../../resources/fencing/outcome.js";
import type { Action, FenceAction } from "../../resources/scheduler/graph.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { unfencedAttributes } from "../../resources/transition/unfencing.js";
import { reprobeMigrationTargets } from "../executor/interrupted-migrations.js";
import { journalFencing } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import { fenceDelays } from "./race-delay.js";
import type { StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

export function dispatchFenceAction(context: StepContext, action: FenceAction, schedulerInput: ScheduleInput): void {
  if (action.action !== "on" && action.node === context.self && isLastUnfencedMember(context)) {
    context.trace(
      "warn",
      "fencing.no-peer-left",
      {},
      `cannot fence ${context.self}: it is the last member, so it stops its resources instead`,
    );
    context.completeAction(action.id, false);
    return;
  }
  const incarnation = context.state.status.nodes[action.node]?.incarnation ?? 0;
  const { node: target, reason } = action;
  const fencingAction: FencingAction =
    action.action === "on" ? "on" : (findRequestedAction(context, target) ?? action.action);
  const request = {
    target,
    incarnation,
    action: fencingAction,
    reason,
    origin: `quorated@${context.self}`,
    delays: fenceDelays(context, action, schedulerInput),
  };
  driveFencer(context, { kind: "request", request });
}

function findRequestedAction(context: StepContext, node: NodeName): "reboot" | "off" | undefined {
  const request = context.state.status.oneShotRequests.find((each) => each.kind === "fence" && each.node === node);
  return request?.kind === "fence" ? request.action : undefined;
}

/** Returns true if all other members are fenced. The view may still list them. */
function isLastUnfencedMember(context: StepContext): boolean {
  const others = memberNames(context.dc.view).filter((node) => node !== context.self);
  return others.every((node) => context.state.status.nodes[node]?.state === "fenced");
}

/** Feeds one input to the fencer state machine and executes its effects. */
export function driveFencer(context: StepContext, input: FencerInput): void {
  const { revision } = context.dc.replication;
  const { view } = context.dc;
  const others = memberNames(view).filter((node) => node !== context.self);
  const environment: FencerEnvironment = {
    configuration: withSecretValues(revision),
    status: context.state.status,
    members: [context.self, ...others],
    tokenMs: context.state.timing.maxMs,
    twoNode: context.state.membershipConfig.quorum.twoNode,
    quorateSince: context.dc.quorum.quorateSince,
  };
  const { state, effects } = stepFencer(context.state.fencer.coordinator, input, environment, context.now);
  setFencerState(context, { coordinator: state });
  for (const effect of effects) {
    if (effect.kind === "ended" && input.kind !== "scheduled") rescheduleAfterLateFailure(context, effect);
    applyFencerEffect(context, effect);
  }
}

/**
 * Runs the scheduler again after a failed attempt on a member that no action is waiting for. An attempt whose agent is
 * running outlives its transition when the target rejoins. The fencer refuses to unfence the target until then, so its
 * resources may be waiting for the end of the attempt.
 */
function rescheduleAfterLateFailure(
  context: StepContext,
  { request: { target, action }, succeeded }: Extract<FencerEffect, { kind: "ended" }>,
): void {
  if (succeeded || action === "on" || context.runningActions().some((each) => isFencingOf(each, target))) return;
  if (memberNames(context.dc.view).includes(target))
    context.abortTransition(cause("fencing-ended", [target], `the attempt to fence ${target} has ended`));
}

function applyFencerEffect(context: StepContext, effect: FencerEffect): void {
  switch (effect.kind) {
    case "run": {
      const { node, correlationId, run } = effect;
      if (isReadOnly(run)) sendFenceAgentRun(context, node, correlationId, run);
      else changeStatus(context, [], { kind: "execute-fence", node, correlationId: correlationId, run });
      return;
    }
    case "record":
      journalFencing(context, effect.record);
      changeStatus(context, [{ kind: "fencing", record: effect.record }], { kind: "nothing" });
      return;
    case "progress":
      changeStatus(context, [{ kind: "fencing", record: effect.record }], { kind: "nothing" });
      return;
    case "self-fence":
      context.send([effect.target], { kind: "notify-fenced", incarnation: effect.incarnation });
      return;
    case "trace":
      context.emit(effect);
      return;
    case "ended":
      handleFencingEnded(context, effect);
      return;
    default:
      assertNever(effect);
  }
}

function isReadOnly({ action }: FenceAgentSpec): boolean {
  return action !== "reboot" && action !== "off" && action !== "on";
}

/**
 * Tells `node` to run a fence agent, unless the fencer has abandoned the run. For a power action, every member must
 * already have the pending record, so that the next DC knows about it.
 */
export function sendFenceAgentRun(
  context: StepContext,
  node: NodeName,
  correlationId: number,
  run: FenceAgentSpec,
): void {
  const attempt = Object.values(context.state.fencer.coordinator.attempts).find(
    ({ phase }) => phase.kind === "running" && phase.correlationId === correlationId,
  );
  if (!attempt) return;
  const { target, incarnation } = attempt.request;
  const continues = interruptedAttempts(context.state.status.fencing, target).map(({ id }) => id);
  const cutsPower = run.action === "reboot" || run.action === "off";
  const origin = cutsPower ? { origin: { attempt: attempt.id, target, incarnation, continues } } : {};
  context.send([node], { kind: "execute-fence", view: context.dc.view.id, correlationId, run, ...origin });
}

/**
 * Applies the outcome of a fencing attempt to the status and the transition. A fence action can outlast the target's
 * reboot, because its devices are switched on again one by one. If the node rejoins and is lost again in that time, the
 * action does not prove that the new incarnation is down.
 */
function handleFencingEnded(context: StepContext, outcome: Extract<FencerEffect, { kind: "ended" }>): void {
  const { target, incarnation } = outcome.request;
  if (outcome.request.action === "on") {
    handleUnfencingEnded(context, outcome);
    return;
  }
  const restartedSince =
    context.state.status.nodes[target] && context.state.status.nodes[target].incarnation !== incarnation;
  if (outcome.succeeded) markFenced(context, target, incarnation);
  // The probation would grow as fast as the delay of the next fencing, so the node would never rejoin in time.
  if (outcome.succeeded && restartedSince) context.driveMembership({ kind: "forget-flaps", node: target });
  const action = context.runningActions().find((a) => isFencingOf(a, target));
  if (action) context.completeAction(action.id, outcome.succeeded && !restartedSince);
  if (action && restartedSince)
    context.abortTransition(cause("rejoined-after-fencing", [target], `${target} restarted while it was being fenced`));
  if (!action && outcome.succeeded) context.abortTransition(cause("fenced", [target], `${target} was fenced`));
}

function isFencingOf(action: Action, target: NodeName): boolean {
  return action.kind === "fence" && action.node === target && action.action !== "on";
}

/** Records successful unfencing in the node's attributes, so that it is not repeated until the node restarts. */
function handleUnfencingEnded(
  context: StepContext,
  { request: { target }, succeeded }: Extract<FencerEffect, { kind: "ended" }>,
): void {
  const action = context.runningActions().find((a) => isUnfencing(a) && a.node === target);
  if (succeeded && action && isUnfencing(action)) {
    const set = unfencedAttributes(action, context.now.wall);
    changeStatus(context, [{ kind: "attributes", node: target, set, remove: [] }], { kind: "nothing" });
  }
  if (action) context.completeAction(action.id, succeeded);
  else if (succeeded) context.abortTransition(cause("unfenced", [target], `${target} was unfenced`));
}

function isUnfencing(action: Action): action is FenceAction {
  return action.kind === "fence" && action.action === "on";
}

/** Marks one incarnation of a node as fenced. A daemon that started on the node later is not affected. */
export function markFenced(context: StepContext, node: NodeName, incarnation: number): void {
  const nodeStatus = context.state.status.nodes[node];
  const remaining = context.state.status.oneShotRequests.filter(
    (request: OneShotRequest) => request.kind !== "fence" || request.node !== node,
  );
  const changes: StatusChange[] = [{ kind: "one-shot-requests", oneShotRequests: remaining }];
  if (!nodeStatus || nodeStatus.incarnation === incarnation) {
    context.evictions.push({ node, incarnation });
    const {
      awaited: _awaited,
      restartTimeoutMs: _restart,
      watchdogMs: _watchdog,
      conditions: _conditions,
      ...previous
    } = nodeStatus ?? NEW_NODE_STATUS;
    const status: NodeStatus = { ...previous, state: "fenced", attributes: {}, operations: {} };
    changes.push({ kind: "node", node, status });
    if (nodeStatus)
      changes.push(...reprobeMigrationTargets(context, unconfirmedFromSource(context.state.status.nodes, nodeStatus)));
  }
  changeStatus(context, changes, { kind: "nothing" });
}

/** Resets the fencer when another node becomes the DC. */
export function retireFencer(context: StepContext): void {
  setFencerState(context, { coordinator: resetFencer(context.state.fencer.coordinator) });
}

/** Allows the next attempt to fence `target` to start at once. */
export function clearFencingBackoff(context: StepContext, target: NodeName): void {
  setFencerState(context, { coordinator: resetBackoff(context.state.fencer.coordinator, target) });
}
