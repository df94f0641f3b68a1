/**
 * Renews the leased addresses on this node while a quorum acknowledges its claims, and releases them otherwise.
 * docs/internals/safety.md has the safety argument.
 *
 * A renewal moves the gate's deadline and sets the address's lifetime. If a lease lapses on a node that stays in its
 * view, the gate is reopened; if the address has gone too, it is restored by a repair (address-repair.ts).
 *
 * A shared address (a clone of a routed address) excludes no other node, so it is not gated and only has a lifetime.
 *
 * Never: an exclusive address answers beyond an acknowledged claim; a lease that has lapsed resumes in another view; an expired
 * address is reported to a new DC as running.
 */

import { isRoutedAddress } from "../../cib/address-agents.js";
import type { OperationSpec } from "../../cib/operation-spec.js";
import type { Revision } from "../../cib/revision.js";
import type { NodeStatus } from "../../cib/status.js";
import { leaseMs, lifetimeBehindGate, lifetimeClaimMs, lifetimeWithinClaim } from "../../lease/lease.js";
import { actingView } from "../../membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import { sameViewId } from "../../model/view-id.js";
import { GATE_MARGIN_MS } from "../../protocol/host-io.js";
import { tryView } from "../../scheduler/checked-view.js";
import { currentQuorum, isQuorate, newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { quorumClaimEnd, viewClaimEnd } from "../quorum/claim-quorum.js";
import { repairAddress } from "./address-repair.js";
import { isGateConfirmed, provesInactive, setLeaseState, updateClaim } from "./lease-claim.js";
import { stopMonitors } from "./operations.js";
import type { HeldLease, LeaseState } from "./state.js";
import { setExecutorState } from "./writer.js";

/** The minimum time between renewals, in tokens: just under a heartbeat interval. */
const RENEWAL_GAP_TOKENS = 0.15;
/** The gate is renewed when it has this long left: so many tokens, or the stall that a busy machine may cause. */
const RENEWAL_RESERVE_TOKENS = 0.45;
const MIN_RENEWAL_RESERVE_MS = 300;
/** The lifetime of a gated address is refreshed when it would outlast the gate by less than this. */
const LIFETIME_RESERVE_MS = 300;
/** The lifetime with which the agent adds an address. */
const INITIAL_LIFETIME_MS = 1000;

const NO_LEASES = { leased: [], shared: [] };

const NEVER = Number.NEGATIVE_INFINITY;

export function usesLeases({ executor: { leases } }: Pick<NodeState, "executor">): boolean {
  return leases.leased.length > 0;
}

/** Renews, releases or restores each leased address. Called after every step. */
export function updateLeases(context: StepContext): void {
  refreshLeasedResources(context);
  updateClaim(context);
  for (const resource of context.state.executor.leases.leased) updateLease(context, resource);
}

/** Monotonic time at which the next lease ends unless it is renewed; Infinity if none is running. */
export function leaseDeadline({ executor: { leases } }: NodeState, now: number): number {
  const ends = Object.values(leases.held).map(({ endsAt }) => endsAt);
  return Math.min(...ends.filter((endsAt) => endsAt > now));
}

/** The leased addresses that this node holds without an extension. */
export function unextendedAddresses({ state, now }: StepContext): readonly ResourceId[] {
  const normalEnd = now.mono + leaseMs(state.timing.maxMs);
  return Object.entries(state.executor.leases.held).flatMap(([resource, { endsAt }]) =>
    endsAt > normalEnd ? [] : resource,
  );
}

/** Puts a leased address behind the gate before the DC's operation adds it. The dispatch begins the lease. */
export function prepareActivation(context: StepContext, spec: OperationSpec): void {
  refreshLeasedResources(context);
  if (!addsAddress(spec) || !context.state.executor.leases.leased.includes(spec.resource)) return;
  beginLease(context, spec.resource, Math.max(viewClaimEnd(context), quorumClaimEnd(context)));
}

function addsAddress({ operation }: OperationSpec): boolean {
  return operation === "start" || operation === "migrate_from";
}

function isBeingAdded({ executor: { execution } }: NodeState, resource: ResourceId): boolean {
  return Object.values(execution.calls).some(({ spec }) => spec.resource === resource && addsAddress(spec));
}

function refreshLeasedResources(context: StepContext): void {
  const revision = newestRevision(context.state);
  const { twoNode } = context.state.membershipConfig.quorum;
  if (context.state.executor.leases.revision === revision) return;
  setLeaseState(context, { revision, ...(twoNode ? NO_LEASES : findLeasedResources(context, revision)) });
  for (const resource of Object.keys(context.state.executor.leases.gated)) {
    if (!context.state.executor.leases.leased.includes(resource)) makePermanent(context, resource);
  }
}

function makePermanent(context: StepContext, resource: ResourceId): void {
  const isHeld = context.state.executor.leases.held[resource] !== undefined;
  clearLease(context, resource);
  removeGate(context, resource, isHeld ? { seconds: Number.POSITIVE_INFINITY } : {});
}

function removeGate(context: StepContext, resource: ResourceId, lifetime: { readonly seconds?: number } = {}): void {
  const { [resource]: _removed, ...gated } = context.state.executor.leases.gated;
  setLeaseState(context, { gated });
  context.emit({ kind: "lease", resource, ...lifetime });
}

/** Asks the scheduler, because `requires` can be inherited from a group or from the resource defaults. */
function findLeasedResources(context: StepContext, { configuration }: Revision): Pick<LeaseState, "leased" | "shared"> {
  if (!JSON.stringify(configuration).includes('"lease"')) return NO_LEASES;
  const { status, nodeIds } = context.state;
  const view = tryView({
    configuration,
    status,
    nodeIds,
    quorate: true,
    leases: "none",
    now: context.now.wall,
  });
  if (!view) return { leased: context.state.executor.leases.leased, shared: context.state.executor.leases.shared };
  const leased = view.settings.primitives.filter(({ requires }) => requires === "lease");
  const shared = leased.filter(({ agent, clone }) => clone !== undefined && isRoutedAddress(agent));
  return { leased: leased.map(({ id }) => id), shared: shared.map(({ id }) => id) };
}

function isShared({ state }: StepContext, resource: ResourceId): boolean {
  return state.executor.leases.shared.includes(resource);
}

/** A closed gate would drop the traffic that routers send to a shared address for the rest of its lifetime. */
function applyLease(context: StepContext, resource: ResourceId, gateUntil: number, seconds?: number): void {
  const gate = isShared(context, resource) ? {} : { gateUntil };
  context.emit({ kind: "lease", resource, ...gate, ...(seconds === undefined ? {} : { seconds }) });
}

function updateLease(context: StepContext, resource: ResourceId): void {
  const { state, now } = context;
  const { held, expired, gated } = state.executor.leases;
  const lease = held[resource];
  if (!state.executor.execution.active[resource] && !isBeingAdded(state, resource)) {
    if (lease || expired.includes(resource)) clearLease(context, resource);
    if ((gated[resource] ?? Number.POSITIVE_INFINITY) <= now.mono) removeGate(context, resource);
  } else if (!lease) acquireLease(context, resource);
  else if (lease.endsAt > now.mono) maintainLease(context, resource, lease);
  else handleLapse(context, resource, lease);
}

/** Whether a claim that ends at `claimEnd` is long enough for a renewal. */
function isUsable({ state, now }: StepContext, claimEnd: number): boolean {
  if (state.fenced) return false;
  return isGateConfirmed(state) ? claimEnd - GATE_MARGIN_MS > now.mono : lifetimeWithinClaim(claimEnd, now.mono) > 0;
}

/** Takes a lease for an address that a probe has found here, or that expired while it stayed assigned to this node. */
function acquireLease(context: StepContext, resource: ResourceId): void {
  const claimEnd = viewClaimEnd(context);
  if (!isUsable(context, claimEnd) || (!isShared(context, resource) && mayBeActiveElsewhere(context, resource))) return;
  if (!context.state.executor.leases.expired.includes(resource)) {
    // The previous daemon's lease may run until the host has applied this one.
    setLeaseState(context, { silentAt: Math.max(context.state.executor.leases.silentAt, settledAt(context)) });
    renewLease(context, resource, emptyLease(context), claimEnd);
  } else if (context.state.status.leases?.expired !== false) {
    beginLease(context, resource, claimEnd);
    repairAddress(context, resource, traceCause(context, cause("lease-expired", [], "address lease expired")));
  }
}

/** An address can outlive its lease behind the gate, so finding it here does not show that it was not taken over. */
function mayBeActiveElsewhere({ state: { status }, self }: StepContext, resource: ResourceId): boolean {
  return Object.entries(status.nodes).some(([node, { state, operations }]) => {
    if (node === self || (state !== "member" && (state !== "lost" || status.leases?.expired))) return false;
    const records = Object.values(operations).filter((record) => record.resource === resource);
    const latest = records.sort((a, b) => a.callId - b.callId).at(-1);
    return latest !== undefined && !provesInactive(latest) && latest.rc !== OcfRc.notInstalled;
  });
}

function emptyLease({ state, now }: StepContext): HeldLease {
  return { view: actingView(state.membership)?.id, renewedAt: NEVER, endsAt: now.mono, lifetimeEndsAt: undefined };
}

/** Begins the lease of an address that an agent is about to add. Without a usable claim, the gate starts closed. */
function beginLease(context: StepContext, resource: ResourceId, claimEnd: number): void {
  clearLease(context, resource);
  const gateUntil = isUsable(context, claimEnd) ? claimEnd - GATE_MARGIN_MS : context.now.mono;
  storeLease(context, resource, { ...emptyLease(context), endsAt: gateUntil }, gateUntil);
  applyLease(context, resource, gateUntil);
}

function maintainLease(context: StepContext, resource: ResourceId, running: HeldLease): void {
  const { state, now } = context;
  const quorum = currentQuorum(state);
  const lease = quorum?.quorate && !sameViewId(quorum.view, running.view) ? { ...running, view: quorum.view } : running;
  if (lease !== running) setLeaseState(context, { held: { ...state.executor.leases.held, [resource]: lease } });
  const lengthMs = state.executor.leases.claims.at(-1)?.lengthMs ?? 0;
  if (lease.endsAt > now.mono + lengthMs) {
    // An extension is given up only in a quorate view, because the restart may have cost this node its quorum.
    const claimEnd = viewClaimEnd(context);
    if (isUsable(context, claimEnd)) renewLease(context, resource, lease, claimEnd);
  } else if (isRenewalDue(context, resource, lease, lengthMs)) {
    const claimEnd = Math.max(quorumClaimEnd(context), viewClaimEnd(context));
    const isLonger = claimEnd - GATE_MARGIN_MS > lease.endsAt || needsLifetime(state, resource, lease);
    if (isLonger && isUsable(context, claimEnd)) renewLease(context, resource, lease, claimEnd);
  }
}

function needsLifetime(state: NodeState, resource: ResourceId, { lifetimeEndsAt }: HeldLease): boolean {
  return lifetimeEndsAt === undefined && !isBeingAdded(state, resource);
}

function isRenewalDue({ state, now }: StepContext, resource: ResourceId, lease: HeldLease, lengthMs: number): boolean {
  const { tokenMs, minMs } = state.timing;
  if (needsLifetime(state, resource, lease)) return true;
  if (now.mono - lease.renewedAt < RENEWAL_GAP_TOKENS * minMs) return false;
  const reserveMs = Math.max(RENEWAL_RESERVE_TOKENS * tokenMs, MIN_RENEWAL_RESERVE_MS, lengthMs - tokenMs);
  return !isGateConfirmed(state) || lease.endsAt - now.mono <= reserveMs;
}

/** Behind a confirmed gate the address can wait for the members of the same view to acknowledge a claim again. */
function handleLapse(context: StepContext, resource: ResourceId, lease: HeldLease): void {
  const { state, now } = context;
  const lifetimeEndsAt = lease.lifetimeEndsAt ?? lease.endsAt + INITIAL_LIFETIME_MS;
  const isPresent = isBeingAdded(state, resource) || lifetimeEndsAt > now.mono;
  const mayWait = isGateConfirmed(state) || lease.renewedAt === NEVER;
  if (!isPresent || !mayWait || !isQuorate(state) || !sameViewId(actingView(state.membership)?.id, lease.view)) {
    expireLease(context, resource);
    return;
  }
  const claimEnd = viewClaimEnd(context);
  if (!isUsable(context, claimEnd)) return;
  renewLease(context, resource, lease, claimEnd);
  if (lease.lifetimeEndsAt === undefined || isShared(context, resource)) return;
  const ms = Math.round(now.mono - lease.endsAt);
  const text = `${resource}: did not answer for ${ms} ms because its lease was renewed late; check latency and the token`;
  context.trace("warn", "operation.lease-lapsed", { resource, ms }, text);
}

function renewLease(context: StepContext, resource: ResourceId, lease: HeldLease, claimEnd: number): void {
  const { state, now } = context;
  const gateUntil = claimEnd - GATE_MARGIN_MS;
  const isAdding = isBeingAdded(state, resource);
  const seconds = isAdding ? undefined : chooseLifetime(context, lease, claimEnd);
  const keptLifetime = isAdding ? undefined : lease.lifetimeEndsAt;
  const lifetimeEndsAt = seconds === undefined ? keptLifetime : now.mono + 1000 * seconds;
  const endsAt = isGateConfirmed(state) ? gateUntil : (lifetimeEndsAt ?? gateUntil);
  storeLease(context, resource, { view: lease.view, renewedAt: now.mono, endsAt, lifetimeEndsAt }, gateUntil);
  applyLease(context, resource, gateUntil, seconds);
}

/** The lifetime to set, in seconds. Undefined if the current one will do. */
function chooseLifetime({ state, now }: StepContext, lease: HeldLease, claimEnd: number): number | undefined {
  if (!isGateConfirmed(state)) return lifetimeWithinClaim(claimEnd, now.mono);
  const seconds = lifetimeBehindGate(claimEnd - GATE_MARGIN_MS, now.mono);
  const { lifetimeEndsAt = NEVER } = lease;
  const isFitting = lifetimeEndsAt >= claimEnd + LIFETIME_RESERVE_MS && lifetimeEndsAt <= now.mono + 1000 * seconds;
  return isFitting ? undefined : seconds;
}

function storeLease(context: StepContext, resource: ResourceId, lease: HeldLease, gateUntil: number): void {
  const { held, gated, silentAt } = context.state.executor.leases;
  const otherEnds = Object.entries(held).map(([each, { endsAt }]) => (each === resource ? NEVER : endsAt));
  setLeaseState(context, {
    held: { ...held, [resource]: lease },
    gated: gated[resource] === NEVER ? gated : { ...gated, [resource]: NEVER },
    silentAt: Math.max(Math.max(gateUntil, ...otherEnds) + GATE_MARGIN_MS, Math.min(silentAt, settledAt(context))),
  });
}

/** By this time the host has applied a shortened lease, or has reported that it cannot. */
function settledAt({ state, now }: StepContext): number {
  return now.mono + lifetimeClaimMs(leaseMs(state.timing.maxMs));
}

/** The gate stays closed for the rest of the lifetime, in case the removal of the address is delayed. */
function expireLease(context: StepContext, resource: ResourceId): void {
  const { expired, held, gated } = context.state.executor.leases;
  const { mono } = context.now;
  const removedAt = lifetimeClaimMs(held[resource]?.lifetimeEndsAt ?? mono + INITIAL_LIFETIME_MS);
  clearLease(context, resource);
  setLeaseState(context, { expired: [...expired, resource], gated: { ...gated, [resource]: removedAt } });
  applyLease(context, resource, mono, 0);
  context.trace(
    "warn",
    "operation.lease-expired",
    { resource },
    `${resource}: lease expired, address released: this node could not confirm that it is in a quorate partition`,
  );
}

function clearLease(context: StepContext, resource: ResourceId): void {
  const { held, expired, silentAt } = context.state.executor.leases;
  const { [resource]: _cleared, ...others } = held;
  setLeaseState(context, {
    held: others,
    expired: expired.filter((each) => each !== resource),
    silentAt: Object.keys(others).length > 0 ? silentAt : Math.min(silentAt, settledAt(context)),
  });
}

/** Marks the address as expired and returns true if it has no running lease. It must not be restored without one. */
function expireIfUnleased(context: StepContext, resource: ResourceId): boolean {
  const { leased, expired, held } = context.state.executor.leases;
  if (!leased.includes(resource)) return false;
  const lease = held[resource];
  if (lease && lease.endsAt > context.now.mono) {
    setLeaseState(context, { held: { ...held, [resource]: { ...lease, lifetimeEndsAt: undefined } } });
    return false;
  }
  if (!expired.includes(resource)) expireLease(context, resource);
  return true;
}

/** Removes the records of expired addresses from a join report, so that the new DC probes them. */
export function dropExpiredAddresses(
  context: StepContext,
  operations: NodeStatus["operations"],
): NodeStatus["operations"] {
  const expired = context.state.executor.leases.expired;
  if (expired.length === 0) return operations;
  for (const resource of expired) {
    stopMonitors(context, resource);
    clearLease(context, resource);
  }
  const { active, ...execution } = context.state.executor.execution;
  const kept = Object.entries(active).filter(([resource]) => !expired.includes(resource));
  setExecutorState(context, { execution: { ...execution, active: Object.fromEntries(kept) } });
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !expired.includes(resource)));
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
