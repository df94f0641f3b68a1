/**
 * Holds back the result of an operation that a shortage has prevented, and has the operation tried again. To the other
 * subsystems and to the DC it is merely slow. See docs/internals/shortages.md.
 *
 * Never: an operation that may have begun is repeated; a one-time operation runs after a later one of its resource;
 * a stop succeeds without its agent, unless the resource is certain to be inactive.
 */

import { addressState, isLease } from "../../cluster/lease/state.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, withoutKey } from "../../model/records.js";
import type { NodeInput, OperationResult, OperationRun } from "../../protocol/host-io.js";
import { owedStopOf } from "./owed-stops.js";
import { noteGivenUp, noteShortage, RETRY_MS, updateShortage } from "./shortage.js";
import { operationWaitLimit } from "./shortage-timeouts.js";
import type { NodeState, PendingRun, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

type Finished = Extract<NodeInput, { kind: "operation-finished" }>;

/** Records a new run. Returns false if it must wait behind an earlier one, and true if the host may get it now. */
export function admitRun(context: StepContext, id: number, run: OperationRun): boolean {
  const { state } = context;
  const retryAt = runsOf(state, run.resource).find(isWaiting)?.retryAt;
  setRun(context, { id, run, isCall: id in state.executor.execution.calls, retryAt });
  return retryAt === undefined;
}

/** Returns the waiting runs whose turn has come, oldest first. The caller must pass them to the host. */
export function takeDueRuns(context: StepContext): readonly PendingRun[] {
  const queues = idleQueues(context.state).filter((queue) => retryTime(queue) <= context.now.mono);
  for (const each of queues.flat()) setRun(context, { ...each, retryAt: undefined });
  return queues.flat();
}

/** Returns the monotonic time of the next attempt, or Infinity. */
export function waitingRunDeadline(state: NodeState): number {
  return Math.min(...idleQueues(state).map(retryTime));
}

/** Returns the waiting runs of each resource for which the host has none. */
function idleQueues({ executor }: NodeState): readonly (readonly PendingRun[])[] {
  const runs = Object.values(executor.runs);
  if (!runs.some(isWaiting)) return [];
  return [...Map.groupBy(runs, ({ run }) => run.resource).values()].filter((queue) => queue.every(isWaiting));
}

function retryTime([first]: readonly PendingRun[]): number {
  return first?.retryAt ?? Infinity;
}

function isWaiting({ retryAt }: PendingRun): boolean {
  return retryAt !== undefined;
}

/** Returns the results that the subsystems get in place of the host's: none if the operation will be tried again. */
export function screenResult(context: StepContext, input: Finished): readonly Finished[] {
  const { correlationId: id, result } = input;
  const pending = context.state.executor.runs[id];
  if (result.shortage) noteShortage(context, result.shortage);
  if (!pending) return [input];
  // A recurring monitor has a schedule of its own (operations.ts).
  if (pending.run.interval > 0) return [finish(context, pending, result)];
  const earlier = runsOf(context.state, pending.run.resource).filter((each) => each.id < id);
  if (!result.shortage) {
    // The host had this run already when the earlier ones came back.
    const overtaken = earlier.flatMap((each) => (each.notRun ? giveUp(context, each, each.notRun.result) : []));
    if (pending.run.operation !== "notify") setNeverStarted(context, pending.run.resource, false);
    return [...overtaken, finish(context, pending, result)];
  }
  const { mono } = context.now;
  const notRun = { result, since: pending.notRun?.since ?? mono };
  const waiting = { ...pending, notRun, retryAt: mono + RETRY_MS };
  setRun(context, waiting);
  return earlier.length > 0 ? [] : decide(context, waiting, result, mono - notRun.since);
}

function decide(context: StepContext, pending: PendingRun, result: OperationResult, waitedMs: number): Finished[] {
  const { state } = context;
  const { run, id } = pending;
  const call = state.executor.execution.calls[id];
  const isStop = call !== undefined && run.operation === "stop";
  // The DC has had its answer while the executor hung (leases/hung-executor.ts). Only a stop is still of use.
  if (pending.isCall && !call && run.operation !== "stop") return [finish(context, pending, result)];
  if (isStop && isCertainlyInactive(context, pending))
    return [finish(context, pending, { kind: "exited", rc: OcfRc.ok, exitReason: "", execMs: 0, queueMs: waitedMs })];
  if (waitedMs < operationWaitLimit(state, run, call) && pending.leaseEndsAt === undefined && !run.isLastAttempt)
    return [];
  if (!isStop || run.isLastAttempt) return [giveUp(context, pending, result)];
  noteGivenUp(context, run.resource);
  if (state.leases.holder.leased.includes(primitiveId(run.resource)))
    setRun(context, { ...pending, leaseEndsAt: pending.leaseEndsAt ?? state.leases.holder.silentAt });
  else setRun(context, { ...pending, run: { ...run, isLastAttempt: true }, retryAt: context.now.mono });
  return [];
}

/** Returns whether the start before this stop has never begun, or the kernel has removed the stop's leased address. */
function isCertainlyInactive(
  { state, now }: StepContext,
  { run: { resource }, leaseEndsAt = Infinity }: PendingRun,
): boolean {
  if (state.executor.shortage?.neverStarted.includes(resource)) return true;
  const { holder } = state.leases;
  if (now.mono < leaseEndsAt || !holder.leased.includes(resource)) return false;
  const address = addressState(holder, resource);
  if (address) return !isLease(address) && address.removedAt <= now.mono;
  return !holder.mayHaveInherited && !holder.beginning.includes(resource);
}

/** Returns whether the node must let the lease of an address end, because no agent can stop it. */
export function mustEndLease(state: NodeState, resource: ResourceId): boolean {
  return (
    state.executor.shortage !== undefined &&
    runsOf(state, resource).some(({ leaseEndsAt }) => leaseEndsAt !== undefined)
  );
}

/** Returns the run's result as a failure that is not counted. */
function giveUp(context: StepContext, pending: PendingRun, result: OperationResult): Finished {
  const { state } = context;
  const { resource, operation } = pending.run;
  const { execution, unreported } = state.executor;
  if (pending.isCall && operation !== "notify") noteGivenUp(context, resource);
  const wasStopped =
    !getOwn(execution.active, resource) &&
    !getOwn(unreported.specs, resource) &&
    (owedStopOf(state, resource)?.cause ?? "starting") === "starting";
  if (operation === "start" && wasStopped) setNeverStarted(context, resource, true);
  return finish(context, pending, { ...result, notReady: true });
}

function finish(context: StepContext, { id }: PendingRun, result: OperationResult): Finished {
  setExecutorState(context, { runs: withoutKey(context.state.executor.runs, String(id)) });
  return { kind: "operation-finished", correlationId: id, result };
}

function setNeverStarted(context: StepContext, resource: ResourceId, isSet: boolean): void {
  const others = context.state.executor.shortage?.neverStarted.filter((each) => each !== resource);
  if (others) updateShortage(context, { neverStarted: isSet ? [...others, resource] : others });
}

function setRun(context: StepContext, pending: PendingRun): void {
  setExecutorState(context, { runs: { ...context.state.executor.runs, [pending.id]: pending } });
}

/** Returns the resource's runs, oldest first. */
function runsOf({ executor }: NodeState, resource: ResourceId): readonly PendingRun[] {
  return Object.values(executor.runs).filter(({ run }) => run.resource === resource);
}
