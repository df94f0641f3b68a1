/**
 * Keeps a hung executor from holding an address hostage. See "A hung executor" in docs/internals/safety.md.
 *
 * The node answers the DC's operations itself, where that needs no fencing. The operations stay queued in the executor,
 * and are *overtaken*: they may still run when it recovers, but their results no longer count.
 *
 * Never: the stop of an address is reported before its lease has ended; an overtaken start gets a lease; a resource that
 * needs fencing is reported as stopped.
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { addressState, isLease } from "../../cluster/lease/state.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, withoutKey } from "../../model/records.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { handleRepairResult } from "../executor/address-repair.js";
import { definitionOf } from "../executor/definitions.js";
import { handleOperationFinished, reportResultOf } from "../executor/operations.js";
import type { Call } from "../executor/state.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { updateLeases } from "./addresses.js";
import type { NodeState, OvertakenCall, StepContext } from "./state.js";
import { setLeasesState } from "./writer.js";

const SUCCESS: OperationResult = { kind: "exited", rc: OcfRc.ok, exitReason: "", execMs: 0, queueMs: 0 };
const NOT_RUNNING: OperationResult = { ...SUCCESS, rc: OcfRc.notRunning };
/** It does not count against the resource, so the node needs no cleanup once its executor has recovered. */
const FAILURE: OperationResult = {
  ...SUCCESS,
  rc: OcfRc.error,
  exitReason: "the executor does not respond",
  notReady: true,
};

/** Overtakes the operations that the DC must not wait for, and reports the answers that are due. */
export function answerForHungExecutor(context: StepContext): void {
  if (hasHungExecutor(context.state, context.self))
    for (const [resource, calls] of waitingCalls(context.state)) overtake(context, resource, calls);
  for (const [key, { answerAt }] of Object.entries(context.state.leases.overtaken)) {
    const id = Number(key);
    const call = context.state.executor.execution.calls[id];
    if (!call || answerAt > context.now.mono) continue;
    const result = { ...answerFor(call.spec), execMs: Math.round(context.state.peers.progress.waitedMs[id] ?? 0) };
    if (!handleRepairResult(context, id, result)) handleOperationFinished(context, id, result);
  }
}

/** Returns the monotonic time at which the next answer is due, or Infinity. */
export function answerDeadline({ leases, executor }: NodeState): Millis {
  const waiting = Object.entries(leases.overtaken).filter(([key]) => executor.execution.calls[Number(key)]);
  return Math.min(...waiting.map(([, { answerAt }]) => answerAt));
}

/** Forgets an overtaken operation that has ended. A resource without a lease may have survived its failed stop. */
export function handleLateResult(context: StepContext, correlationId: number, result: OperationResult): void {
  const { state } = context;
  const { overtaken, holder } = state.leases;
  const call = overtaken[correlationId]?.call;
  if (!call) return;
  setLeasesState(context, { overtaken: withoutKey(overtaken, String(correlationId)) });
  const { resource, operation } = call.spec;
  const hasFailed = operation === "stop" && (result.kind !== "exited" || result.rc !== OcfRc.ok);
  const countsAsStopped = definitionOf(state, resource)?.kind === "not-started";
  if (
    hasFailed &&
    countsAsStopped &&
    !holder.leased.includes(resource) &&
    !state.executor.execution.calls[correlationId]
  )
    reportResultOf(context, call, result);
}

type NumberedCall = readonly [correlationId: number, call: Call];

/** Returns the one-off operations that the host has and that are not overtaken yet, by resource and in their order. */
function waitingCalls({ executor, leases, peers }: NodeState): ReadonlyMap<ResourceId, readonly NumberedCall[]> {
  const calls = Object.entries(executor.execution.calls).map(([key, call]): NumberedCall => [Number(key), call]);
  return Map.groupBy(
    calls.filter(([id, { spec }]) => spec.interval === 0 && peers.progress.runs[id] && !leases.overtaken[id]),
    ([, { spec }]) => spec.resource,
  );
}

/** A start stays pending until the DC has found a better node, and has sent a stop. */
function overtake(context: StepContext, resource: ResourceId, calls: readonly NumberedCall[]): void {
  const last = calls.at(-1)?.[1].spec;
  if (!last || !mayAnswer(context.state, last)) return;
  const { silentAt } = context.state.leases.holder;
  setAnswerTime(context, calls, Number.POSITIVE_INFINITY);
  for (const [correlationId] of calls) context.emit({ kind: "withdraw-operation", correlationId });
  updateLeases(context);
  const address = addressState(context.state.leases.holder, resource);
  const mustWait = last.operation === "stop" && address !== undefined && !isLease(address);
  setAnswerTime(context, calls, mustWait ? Math.max(silentAt, address.removedAt) : context.now.mono);
  const fields = { action: `${last.operation}:${resource}@${context.self}` };
  const text = `${resource}: the ${last.operation} no longer waits for the executor, which does not respond`;
  context.trace("warn", "operation.overtaken", fields, text);
}

function setAnswerTime(context: StepContext, calls: readonly NumberedCall[], answerAt: Millis): void {
  const added = calls.map(([id, call]): [number, OvertakenCall] => [id, { call, answerAt }]);
  setLeasesState(context, { overtaken: { ...context.state.leases.overtaken, ...Object.fromEntries(added) } });
}

function mayAnswer(state: NodeState, spec: OperationSpec): boolean {
  const { resource, operation } = spec;
  const isLeased = state.leases.holder.leased.includes(resource);
  const isAbsent = definitionOf(state, resource)?.kind === "not-started";
  if (isProbe(spec)) return isAbsent && (isLeased || mayBeLeftRunning(spec));
  if (!isLeased) return operation === "stop" && mayBeLeftRunning(spec) && mayFreeAddress(state);
  // An address that a probe has found, and that has got no lease since, may be permanent.
  const isKnown = isAbsent || getOwn(state.leases.holder.addresses, resource) !== undefined;
  return isKnown && ["stop", "migrate_to", "migrate_from"].includes(operation);
}

/**
 * Returns whether the resource is one of our own that may run twice, such as a proxy or a route. An address never waits
 * for the stop of a clone, so that one is left to the executor.
 */
function mayBeLeftRunning({ agent, params }: OperationSpec): boolean {
  const { CRM_meta_requires: requires = "quorum", CRM_meta_clone_max: cloneMax } = params;
  return traitsOf(agent).requires === "quorum" && ["quorum", "nothing"].includes(requires) && cloneMax === undefined;
}

/** Returns whether an address may wait for the stop, and no other site relies on it. */
function mayFreeAddress(state: NodeState): boolean {
  const hasTickets = newestRevision(state).configuration.constraints.some(({ kind }) => kind === "ticket");
  return !hasTickets && Object.keys(state.leases.holder.addresses).length > 0;
}

function answerFor(spec: OperationSpec): OperationResult {
  if (spec.operation === "stop") return SUCCESS;
  return isProbe(spec) ? NOT_RUNNING : FAILURE;
}
