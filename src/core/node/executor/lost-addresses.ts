/**
 * Asks the DC to probe an address that has changed during maintenance, when no monitor would report that. The scheduler
 * restores the address if the probe misses it, so the delay of these requests also paces the attempts.
 * See docs/internals/maintenance.md.
 */

import type { AddressHolder } from "../../cib/addresses/address-holders.js";
import { implementsLease } from "../../cib/agent-traits.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { addressState, isLease } from "../../cluster/lease/state.js";
import type { Millis } from "../../model/duration.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { trySettings } from "../../resources/scheduler/checked-view.js";
import { isRestorable } from "../../resources/scheduler/compile/lost-addresses.js";
import { currentQuorum, isInMaintenance, newestRevision } from "../context/queries.js";
import { ACTIVE_CODES } from "./active-resources.js";
import type { Call, LostAddress, NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const FIRST_DELAY_MS: Millis = 1000;
const MAX_DELAY_MS: Millis = 16_000;
/** A loss that follows the previous one by more than this is reported at once again. */
const DELAY_RESET_MS: Millis = 60_000;
/** The share of a delay that a change of the network leaves. A failed attempt may itself have caused that change. */
const HASTENED_SHARE = 0.25;
const RESEND_MS: Millis = 1000;

const NEVER_LOST: LostAddress = { isTakenDown: false, lostAt: -Infinity, delayMs: 0, requestAt: Infinity };

/** Returns whether the resource is a restorable address that is unmanaged or in maintenance on this node. */
export function isAddressInMaintenance(context: StepContext, resource: ResourceId): boolean {
  const found = findUnmanaged(context, resource);
  return found !== undefined && isRestorable(found.settings, found.primitive);
}

/** Returns the settings of a resource that is unmanaged or in maintenance on this node, and otherwise undefined. */
export function findUnmanaged({ state, self, now }: StepContext, resource: ResourceId) {
  const { status, nodeIds } = state;
  const { configuration } = newestRevision(state);
  const settings = trySettings({ configuration, status, nodeIds, quorate: true, now: now.wall });
  const primitive = settings?.primitives.find(({ id }) => id === primitiveId(resource));
  if (!settings || !primitive) return undefined;
  return !primitive.managed || isInMaintenance(state, self) ? { settings, primitive } : undefined;
}

/** Schedules a probe of an address that is missing. `attempt` is the result of a start that has failed to add it. */
export function reportLostAddress(context: StepContext, resource: ResourceId, attempt?: OperationResult): void {
  if (attempt?.isAddressConflict) {
    reportManualChange(context, resource, true);
    return;
  }
  const { mono } = context.now;
  const previous = getOwn(context.state.executor.lostAddresses, resource) ?? NEVER_LOST;
  const isRepeat = mono - previous.lostAt < DELAY_RESET_MS;
  const delayMs = isRepeat ? Math.min(MAX_DELAY_MS, Math.max(FIRST_DELAY_MS, 2 * previous.delayMs)) : 0;
  update(context, resource, { lostAt: mono, delayMs, requestAt: Math.min(previous.requestAt, mono + delayMs) });
}

/** Requests a probe of an address that the administrator wants started, has stopped, or has given to another host. */
export function reportManualChange(context: StepContext, resource: ResourceId, isTakenDown: boolean): void {
  update(context, resource, { isTakenDown, requestAt: context.now.mono });
}

/**
 * Stops requesting a probe of a lost address. Call it when an operation of the DC begins, whose result will replace the
 * outdated records.
 */
export function endProbeRequest(context: StepContext, { resource, operation, interval }: OperationSpec): void {
  const showsState = interval === 0 && ["monitor", "start", "stop"].includes(operation);
  if (showsState && getOwn(context.state.executor.lostAddresses, resource))
    update(context, resource, { requestAt: Infinity });
}

/** Returns the result to record for an operation of the DC. A failed restoration causes no fail count and no ban. */
export function trackRestoration(context: StepContext, spec: OperationSpec, result: OperationResult): OperationResult {
  const { resource, operation, agent } = spec;
  if (!implementsLease(agent)) return result;
  if (result.kind === "exited" && ACTIVE_CODES.includes(result.rc)) {
    if (getOwn(context.state.executor.lostAddresses, resource)?.isTakenDown)
      update(context, resource, { isTakenDown: false });
    return result;
  }
  if (operation !== "start" || !isAddressInMaintenance(context, resource)) return result;
  reportLostAddress(context, resource, result);
  return { ...result, notReady: true };
}

/** Returns the result with another reason if a start has met the node that took the address over after its lease. */
export function withTakeoverReason({ state, now }: StepContext, { spec, repair }: Call, result: OperationResult) {
  const address = addressState(state.leases.holder, spec.resource);
  if (!result.isAddressConflict || !address || (isLease(address) && address.endsAt > now.mono)) return result;
  // A start by the DC may still be waiting for its first lease, and the other host is then a stranger.
  if (address.kind === "starting" && !repair) return result;
  return { ...result, exitReason: "the lease has ended, and another node has probably taken the address over" };
}

/** Shortens the delays, because an interface may have returned. */
export function hastenProbeRequests(context: StepContext): void {
  for (const [resource, { requestAt, lostAt, delayMs }] of Object.entries(context.state.executor.lostAddresses)) {
    const soon = Math.max(context.now.mono, lostAt + delayMs * HASTENED_SHARE);
    if (Number.isFinite(requestAt) && soon < requestAt) update(context, resource, { requestAt: soon });
  }
}

/**
 * Asks the DC to probe each lost address, repeatedly until the probe begins or the maintenance ends. Called after every
 * step.
 */
export function sendProbeRequests(context: StepContext): void {
  const view = currentQuorum(context.state)?.view;
  if (!view) return;
  for (const [resource, { requestAt, isTakenDown }] of Object.entries(context.state.executor.lostAddresses)) {
    if (requestAt > context.now.mono) continue;
    const isNeeded = isAddressInMaintenance(context, resource);
    update(context, resource, { requestAt: isNeeded ? context.now.mono + RESEND_MS : Infinity });
    if (!isNeeded) continue;
    const wantsStart = context.state.executor.requestedStarts.some((each) => each.resource === resource);
    context.send([view.node], {
      kind: "request-probe",
      view,
      resource,
      isTakenDown,
      ...(wantsStart && { wantsStart }),
    });
  }
}

/** Returns the monotonic time of the next request, or Infinity. */
export function probeRequestDeadline(state: NodeState): number {
  const times = Object.values(state.executor.lostAddresses).map(({ requestAt }) => requestAt);
  return times.length > 0 && currentQuorum(state) ? Math.min(...times) : Infinity;
}

/** Returns what the status may not know about this node's addresses, for the join report. */
export function ownAddressHolders({ state, self: node }: StepContext): readonly AddressHolder[] {
  const { lostAddresses, inheritedAddresses } = state.executor;
  const takenDown = Object.entries(lostAddresses).flatMap(([resource, each]) => (each.isTakenDown ? resource : []));
  const inherited = state.replication.statusView ? [] : inheritedAddresses;
  const resources = [...new Set([...takenDown, ...inherited])];
  return resources.map((resource) => ({ resource, node, isTakenDown: takenDown.includes(resource) }));
}

function update(context: StepContext, resource: ResourceId, changes: Partial<LostAddress>): void {
  const { lostAddresses } = context.state.executor;
  const entry = { ...(getOwn(lostAddresses, resource) ?? NEVER_LOST), ...changes };
  setExecutorState(context, { lostAddresses: { ...lostAddresses, [resource]: entry } });
}
