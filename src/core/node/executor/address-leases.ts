/**
 * Renews the leased addresses on this node while it holds its membership lease, and releases them when it expires.
 * lease/lease.ts has the safety argument; quorum/membership-lease.ts defines the membership lease.
 *
 * A renewal sets the address's lifetime in the kernel. If an address expired although this node stayed in the view, it
 * is restored by a repair (address-repair.ts).
 *
 * Never: an address is renewed beyond the membership lease; an expired address is reported to a new DC as running.
 */

import type { Revision } from "../../cib/revision.js";
import type { NodeStatus, OperationRecord } from "../../cib/status.js";
import { EXTENDED_LEASE_MS, leaseExtensionMs, leaseMs, lifetimeUntil } from "../../lease/lease.js";
import { actingView } from "../../membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import { tryView } from "../../scheduler/checked-view.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { membershipLeaseStart, quorateUntil } from "../quorum/membership-lease.js";
import { repairAddress } from "./address-repair.js";
import { stopMonitors } from "./operations.js";
import type { LeaseState } from "./state.js";
import { setExecutorState } from "./writer.js";

const RENEWALS_PER_TOKEN = 5;

export function usesLeases({ leases }: Pick<NodeState, "leases">): boolean {
  return leases.leased.length > 0;
}

/** Renews, releases or restores each leased address. Called after every step. */
export function updateLeases(context: StepContext): void {
  refreshLeasedResources(context);
  if (!usesLeases(context.state)) return;
  updateExtension(context);
  const holdUntil = mayHoldUntil(context);
  for (const resource of context.state.leases.leased) updateLease(context, resource, holdUntil);
}

/** All members extend their leases before a restart, because the others may be without quorum until it is over. */
function updateExtension(context: StepContext): void {
  const { status, stopping, leases } = context.state;
  const isWanted =
    !stopping &&
    Object.values(status.nodes).some((node) => node.state === "member" && node.restartTimeoutMs !== undefined);
  if (isWanted !== (leases.extendingSince !== undefined))
    setLeaseState(context, { extendingSince: isWanted ? context.now.mono : undefined });
}

/** True if this node's heartbeats must say that it wants an extended lease, or may still have one. */
export function needsExtendedLease(context: StepContext): boolean {
  const { leased, extendingSince } = context.state.leases;
  const mayBeExtended = (resource: ResourceId) => isExtended(context, resource) || mayBeInherited(context, resource);
  return leased.length > 0 && (extendingSince !== undefined || leased.some(mayBeExtended));
}

/** The leased addresses that this node holds without an extension. */
export function unextendedAddresses(context: StepContext): readonly ResourceId[] {
  return Object.keys(context.state.leases.held).filter((resource) => !isExtended(context, resource));
}

function isExtended({ state, now }: StepContext, resource: ResourceId): boolean {
  return (state.leases.held[resource]?.endsAt ?? now.mono) > now.mono + leaseMs(state.timing.maxMs);
}

/** An address keeps the lifetime that the previous daemon gave it, until this one renews it or finds it inactive. */
function mayBeInherited({ state, self, now }: StepContext, resource: ResourceId): boolean {
  if (now.mono > state.startedAt + EXTENDED_LEASE_MS || state.leases.held[resource]) return false;
  if (state.execution.active[resource]) return true;
  const records = Object.values(state.status.nodes[self]?.operations ?? {});
  return !records.some((record) => record.resource === resource && provesInactive(record));
}

function provesInactive({ outcome, operation, rc }: OperationRecord): boolean {
  return outcome === "complete" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
}

function refreshLeasedResources(context: StepContext): void {
  const revision = newestRevision(context.state);
  const { twoNode } = context.state.membershipConfig.quorum;
  if (context.state.leases.revision === revision) return;
  setLeaseState(context, { revision, leased: twoNode ? [] : findLeasedResources(context, revision) });
  for (const resource of Object.keys(context.state.leases.held)) {
    if (!context.state.leases.leased.includes(resource)) makePermanent(context, resource);
  }
}

function makePermanent(context: StepContext, resource: ResourceId): void {
  clearLease(context, resource);
  context.emit({ kind: "lease", resource, seconds: Number.POSITIVE_INFINITY });
}

/** Asks the scheduler, because `requires` can be inherited from a group or from the resource defaults. */
function findLeasedResources(context: StepContext, { configuration }: Revision): readonly ResourceId[] {
  if (!JSON.stringify(configuration).includes('"lease"')) return [];
  const { status, nodeIds } = context.state;
  const view = tryView({
    configuration,
    status,
    nodeIds,
    quorate: true,
    leases: "none",
    now: context.now.wall,
  });
  if (!view) return context.state.leases.leased;
  return view.settings.primitives.filter(({ requires }) => requires === "lease").map(({ id }) => id);
}

/** Returns the monotonic time until which this node may hold leased addresses. */
function mayHoldUntil(context: StepContext): number {
  const view = actingView(context.state.membership);
  if (!view || context.state.fenced) return Number.NEGATIVE_INFINITY;
  const { tokenMs } = context.state.settings;
  const start = membershipLeaseStart(context, view);
  const isExtensionGranted = start > (context.state.leases.extendingSince ?? Number.POSITIVE_INFINITY);
  const lengthMs = leaseMs(tokenMs) + (isExtensionGranted ? leaseExtensionMs(tokenMs) : 0);
  return Math.min(start + lengthMs, quorateUntil(context));
}

function updateLease(context: StepContext, resource: ResourceId, holdUntil: number): void {
  const { execution, leases, timing } = context.state;
  const { mono } = context.now;
  const lease = leases.held[resource];
  if (!execution.active[resource]) {
    if (lease || leases.expired.includes(resource)) clearLease(context, resource);
    return;
  }
  const lifetimeSeconds = lifetimeUntil(holdUntil, mono);
  if (lifetimeSeconds > 0) {
    if (leases.expired.includes(resource)) restoreAddress(context, resource);
    else if (!lease || mono - lease.renewedAt >= timing.minMs / RENEWALS_PER_TOKEN)
      renewLease(context, resource, lifetimeSeconds);
  } else if (lease && lease.endsAt <= mono) {
    expireLease(context, resource);
  }
}

function renewLease(context: StepContext, resource: ResourceId, lifetimeSeconds: number): void {
  const { mono } = context.now;
  const { held } = context.state.leases;
  setLeaseState(context, { held: { ...held, [resource]: { renewedAt: mono, endsAt: mono + 1000 * lifetimeSeconds } } });
  context.emit({ kind: "lease", resource, seconds: lifetimeSeconds });
}

/** The kernel should have removed the address already, but a delayed renewal may have added it again. */
function expireLease(context: StepContext, resource: ResourceId): void {
  const { expired } = context.state.leases;
  clearLease(context, resource);
  setLeaseState(context, { expired: [...expired, resource] });
  context.emit({ kind: "lease", resource, seconds: 0 });
  context.trace(
    "warn",
    "operation.lease-expired",
    { resource },
    `${resource}: lease expired, address released: this node could not confirm that it is in a quorate partition`,
  );
}

/** This node stayed in its view, so the address is still assigned to it. */
function restoreAddress(context: StepContext, resource: ResourceId): void {
  clearLease(context, resource);
  repairAddress(context, resource, traceCause(context, cause("lease-expired", [], "address lease expired")));
}

function clearLease(context: StepContext, resource: ResourceId): void {
  const { held, expired } = context.state.leases;
  const { [resource]: _cleared, ...others } = held;
  setLeaseState(context, { held: others, expired: expired.filter((each) => each !== resource) });
}

/** Marks the address as expired and returns true if it has no valid lease. It must not be restored without one. */
function expireIfUnleased(context: StepContext, resource: ResourceId): boolean {
  const { leased, expired } = context.state.leases;
  if (!leased.includes(resource) || lifetimeUntil(mayHoldUntil(context), context.now.mono) > 0) return false;
  if (!expired.includes(resource)) expireLease(context, resource);
  return true;
}

/** Removes the records of expired addresses from a join report, so that the new DC probes them. */
export function dropExpiredAddresses(
  context: StepContext,
  operations: NodeStatus["operations"],
): NodeStatus["operations"] {
  const expired = context.state.leases.expired;
  if (expired.length === 0) return operations;
  for (const resource of expired) {
    stopMonitors(context, resource);
    clearLease(context, resource);
  }
  const { active, ...execution } = context.state.execution;
  const kept = Object.entries(active).filter(([resource]) => !expired.includes(resource));
  setExecutorState(context, { execution: { ...execution, active: Object.fromEntries(kept) } });
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !expired.includes(resource)));
}

function setLeaseState(context: StepContext, changes: Partial<LeaseState>): void {
  setExecutorState(context, { leases: { ...context.state.leases, ...changes } });
}

/** Handles the removal of an address from its interface. `description` names the address and the interface. */
export function handleAddressLost(context: StepContext, resource: ResourceId, description: string): void {
  if (expireIfUnleased(context, resource)) return;
  context.trace(
    "warn",
    "operation.address-lost",
    { resource, cause: storedText(description) },
    `${resource}: ${description}`,
  );
  repairAddress(context, resource, description);
}
