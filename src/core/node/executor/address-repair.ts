/**
 * Restores an address that was removed from under a running resource, by running the agent's start action at once.
 *
 * A repair is journaled as an event, not as a failure: no fail count rises and no dependent resource restarts. It needs
 * no pending record, because all members already know that the resource is active here.
 *
 * After five repairs within a minute, another program is evidently managing the address. Repairs then stop, and the
 * monitor reports the failure as usual.
 *
 * Of the resources that are unmanaged or in maintenance, only Quorate's own addresses are repaired. A probe then takes
 * the place of the monitor (lost-addresses.ts).
 *
 * Never: a resource is repaired that is blocked, promoted, failed, taken down, being stopped, migrating away or active
 * on another member; a node repairs while it is not active in a view.
 */

import { operationKey } from "../../cib/status.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, memoizeRecent, withoutKey } from "../../model/records.js";
import { type Cause, cause, traceCause } from "../../model/trace.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { type InstanceView, instanceViews } from "../../resources/scheduler/current.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { recordLocalEvent } from "../journal/replication.js";
import { trackActiveResource } from "./active-resources.js";
import { isAddressInMaintenance, reportLostAddress, withTakeoverReason } from "./lost-addresses.js";
import { endWithdrawal, startCall, triggerMonitor } from "./operations.js";
import { trackOwedStop } from "./owed-stops.js";
import type { Call, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const MAX_REPAIRS = 5;
const REPAIR_WINDOW_MS = 60_000;

/** Starts a repair if that is allowed. Otherwise journals the reason and runs the monitor. */
export function repairAddress(context: StepContext, resource: ResourceId, description: string): void {
  const spec = context.state.executor.execution.active[resource];
  if (isBeingStopped(context, resource) || isMigratingAway(context, resource)) return;
  if (Object.hasOwn(context.state.executor.withdrawnAddresses, resource)) return;
  const isInMaintenance = isAddressInMaintenance(context, resource);
  if (!spec || hasOperationInFlight(context, resource)) {
    if (isInMaintenance) reportLostAddress(context, resource);
    return;
  }
  const blocker = findRepairBlocker(context, resource, isInMaintenance);
  if (blocker === undefined) {
    recordRepair(context, resource);
    const startedAt = context.now.mono;
    startCall(context, {
      callId: 0,
      spec: { ...spec, operation: "start", interval: 0 },
      expectedRc: OcfRc.ok,
      digest: "",
      isRepeat: false,
      repair: { description, startedAt },
    });
    return;
  }
  recordLocalEvent(context, {
    kind: "repair",
    resource,
    what: description,
    how: "left",
    why: traceCause(context, blocker),
    tookMs: 0,
  });
  if (isInMaintenance) reportLostAddress(context, resource);
  else triggerMonitor(context, resource);
}

/**
 * Removes an address from its interface without the DC, and returns whether it did. It refuses unless a repair could
 * undo that. The resource stays active until `restoreAddress`, the next join, or an operation of the DC.
 */
export function withdrawAddress(context: StepContext, resource: ResourceId, restoreAfter: number): boolean {
  const { execution, withdrawnAddresses } = context.state.executor;
  if (!execution.active[resource] || hasOperationInFlight(context, resource)) return false;
  if (isBeingStopped(context, resource) || isMigratingAway(context, resource)) return false;
  if (findRepairBlocker(context, resource, false) !== undefined) return false;
  setExecutorState(context, { withdrawnAddresses: { ...withdrawnAddresses, [resource]: restoreAfter } });
  context.emit({ kind: "lease", resource, seconds: 0 });
  return true;
}

export function restoreAddress(context: StepContext, resource: ResourceId, description: string): void {
  endWithdrawal(context, resource);
  repairAddress(context, resource, description);
}

/** Returns false if the finished operation was not a repair. */
export function handleRepairResult(context: StepContext, correlationId: number, result: OperationResult): boolean {
  const { execution } = context.state.executor;
  const call = execution.calls[correlationId];
  if (!call?.repair) return false;
  const calls = withoutKey(execution.calls, String(correlationId));
  setExecutorState(context, { execution: { ...execution, calls } });
  // A monitor that ran before the repair may have found the resource stopped. Its lease must not end with that.
  trackActiveResource(context, call.spec, result);
  trackOwedStop(context, call, result);
  const { description, startedAt } = call.repair;
  const { resource } = call.spec;
  const outcome = result.kind === "exited" && result.rc === OcfRc.ok ? "repaired" : "failed";
  const { exitReason } = withTakeoverReason(context, call, result);
  const error = outcome === "repaired" ? "" : exitReason || `exit code ${result.rc}`;
  recordLocalEvent(context, {
    kind: "repair",
    resource,
    what: description,
    how: outcome,
    why: error,
    tookMs: Math.round(context.now.mono - startedAt),
  });
  const summary = outcome === "repaired" ? "address restored" : "could not restore the address";
  context.trace(
    "warn",
    "operation.address-repair",
    { resource, result: outcome, rc: result.rc },
    `${resource}: ${summary}${error && `: ${error}`}`,
  );
  if (outcome === "failed" && isAddressInMaintenance(context, resource)) reportLostAddress(context, resource, result);
  else triggerMonitor(context, resource);
  return true;
}

/**
 * Returns whether a one-time operation of the resource is running. A running stop must not be undone, and a running
 * start or repair restores the address anyway.
 */
function hasOperationInFlight(context: StepContext, resource: ResourceId): boolean {
  const isOneOff = ({ spec }: Pick<Call, "spec">) => spec.resource === resource && spec.interval === 0;
  const { execution, forcedOperations } = context.state.executor;
  const forcedStops = Object.values(forcedOperations).filter(({ spec }) => spec.operation === "stop");
  return [...Object.values(execution.calls), ...forcedStops].some(isOneOff);
}

/**
 * Returns whether a stop is about to be dispatched, or the last start or stop has failed. A repair would leave the
 * resource active unnoticed, or take back an address that the DC is moving.
 */
function isBeingStopped({ state, self }: StepContext, resource: ResourceId): boolean {
  const recordOf = (operation: string) => state.status.nodes[self]?.operations[operationKey(resource, operation, 0)];
  if (recordOf("stop")?.outcome === "pending") return true;
  const records = ["start", "migrate_from", "stop"].flatMap((operation) => recordOf(operation) ?? []);
  const last = records.sort((a, b) => a.callId - b.callId).at(-1);
  return last !== undefined && last.outcome !== "pending" && (last.outcome !== "complete" || last.rc !== OcfRc.ok);
}

/**
 * Returns whether `migrate_to` is the latest change of the resource here. The target may then add the address at any
 * moment, although the stop here has not been dispatched.
 */
export function isMigratingAway({ state, self }: StepContext, resource: ResourceId): boolean {
  const callId = (operation: string) =>
    state.status.nodes[self]?.operations[operationKey(resource, operation, 0)]?.callId ?? -1;
  return callId("migrate_to") > Math.max(callId("start"), callId("migrate_from"), callId("stop"));
}

/** Returns whether the resource has a monitor here. Without one, a repair that did not work would go unnoticed. */
function isMonitored(context: StepContext, resource: ResourceId): boolean {
  return getMonitors(context, resource).length > 0;
}

function getMonitors(context: StepContext, resource: ResourceId): readonly Call[] {
  const calls = Object.values(context.state.executor.execution.recurring).map(({ call }) => call);
  return calls.filter(({ spec }) => spec.resource === resource);
}

function findRepairBlocker(context: StepContext, resource: ResourceId, isInMaintenance: boolean): Cause | undefined {
  if (context.state.fenced || !actingView(context.state.membership))
    return cause("no-view", [], "this node is not an active cluster member");
  if (isPromoted(context, resource))
    return cause("promoted", [], "the resource is promoted, and a start would not restore that role");
  if (hasFailed(context, resource)) return cause("monitor-failed", [], "the resource's monitor has already failed");
  const instance = findLocalInstance(context, resource);
  if (!instance || instance.blocked || !(instance.managed || isInMaintenance))
    return cause("unmanaged", [], "the resource is unmanaged or blocked");
  if (isInMaintenance && (instance.disabled || getOwn(context.state.executor.lostAddresses, resource)?.isTakenDown))
    return cause("taken-down", [], "the administrator has stopped the address");
  // An expired lease is known without a monitor, and nothing else would restore the address.
  if (!isInMaintenance && !isMonitored(context, resource) && !context.state.leases.holder.leased.includes(resource))
    return cause("unmonitored", [], "the resource has no monitor");
  if (isActiveElsewhere(context, instance))
    return cause("duplicate", [], "the resource is also active on another node");
  if (recentRepairTimes(context, resource).length >= MAX_REPAIRS)
    return cause("repair-limit", [MAX_REPAIRS], `already restored ${MAX_REPAIRS} times within a minute`);
  return undefined;
}

function isPromoted(context: StepContext, resource: ResourceId): boolean {
  return getMonitors(context, resource).some(({ expectedRc }) => expectedRc === OcfRc.promoted);
}

function hasFailed(context: StepContext, resource: ResourceId): boolean {
  const records = context.state.status.nodes[context.self]?.operations ?? {};
  return getMonitors(context, resource).some(({ spec, expectedRc }) => {
    const record = records[operationKey(resource, spec.operation, spec.interval)];
    return record?.outcome !== "pending" && record?.rc !== expectedRc;
  });
}

/**
 * Returns a cached `tryView`. A restart of the network removes all addresses at once, and their repairs are decided in
 * one step.
 */
const viewOfStep = memoizeRecent((input: ScheduleInput) => Object.values(input), tryView);

/** Asks the scheduler, so that there is only one definition of "managed". */
function findLocalInstance(context: StepContext, resource: ResourceId): InstanceView | undefined {
  const { status, nodeIds } = context.state;
  const { configuration } = newestRevision(context.state);
  const view = viewOfStep({ configuration, status, nodeIds, quorate: isQuorate(context.state), now: context.now.wall });
  return view?.resources
    .flatMap(instanceViews)
    .find(({ historyId, on }) => historyId === resource && on.some(({ node }) => node === context.self));
}

/**
 * Returns whether the instance is active on another member. It is always false for a leased address, which has its own
 * check that also covers absent nodes (cluster/lease/holder.ts).
 */
function isActiveElsewhere({ state, self }: StepContext, { historyId, on }: InstanceView): boolean {
  if (state.leases.holder.leased.includes(historyId)) return false;
  return on.some(({ node }) => node !== self && state.status.nodes[node]?.state === "member");
}

function recentRepairTimes(context: StepContext, resource: ResourceId): readonly number[] {
  const since = context.now.mono - REPAIR_WINDOW_MS;
  return (context.state.executor.execution.repairs[resource] ?? []).filter((at) => at > since);
}

function recordRepair(context: StepContext, resource: ResourceId): void {
  const { execution } = context.state.executor;
  const repairs = { ...execution.repairs, [resource]: [...recentRepairTimes(context, resource), context.now.mono] };
  setExecutorState(context, { execution: { ...execution, repairs } });
}
