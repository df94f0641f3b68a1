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
import type { NodeStatus } from "../../cib/status.js";
import { leaseMs, lifetimeUntil } from "../../lease/lease.js";
import { actingView } from "../../membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import { tryView } from "../../scheduler/checked-view.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { membershipLeaseStart, quorateUntil } from "../quorum/membership-lease.js";
import { repair } from "./address-repair.js";
import { stopMonitors } from "./operations.js";
import type { LeaseState } from "./state.js";
import { setExecutorState } from "./writer.js";

const RENEWALS = 5;

export function holdsLeases({ leases }: Pick<NodeState, "leases">): boolean {
  return leases.leased.length > 0;
}

/** Renews, releases or restores each leased address. Called after every step. */
export function tendLeases(context: StepContext): void {
  followRevision(context);
  if (!holdsLeases(context.state)) return;
  const until = mayHoldUntil(context);
  for (const resource of context.state.leases.leased) tend(context, resource, until);
}

function followRevision(context: StepContext): void {
  const revision = newestRevision(context.state);
  const { twoNode } = context.state.membershipConfig.quorum;
  if (context.state.leases.of === revision) return;
  set(context, { of: revision, leased: twoNode ? [] : leasedIn(context, revision) });
  for (const resource of Object.keys(context.state.leases.held)) {
    if (!context.state.leases.leased.includes(resource)) keepForGood(context, resource);
  }
}

function keepForGood(context: StepContext, resource: ResourceId): void {
  forget(context, resource);
  context.emit({ kind: "lease", resource, seconds: Number.POSITIVE_INFINITY });
}

/** Asks the scheduler, because `requires` can be inherited from a group or from the resource defaults. */
function leasedIn(context: StepContext, { configuration }: Revision): readonly ResourceId[] {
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
  return Math.min(membershipLeaseStart(context, view) + leaseMs(context.state.settings.tokenMs), quorateUntil(context));
}

function tend(context: StepContext, resource: ResourceId, until: number): void {
  const { execution, leases, settings } = context.state;
  const { mono } = context.now;
  const held = leases.held[resource];
  if (!execution.active[resource]) {
    if (held || leases.lapsed.includes(resource)) forget(context, resource);
    return;
  }
  const seconds = lifetimeUntil(until, mono);
  if (seconds > 0) {
    if (leases.lapsed.includes(resource)) putBack(context, resource);
    else if (!held || mono - held.renewedAt >= settings.tokenMs / RENEWALS) renew(context, resource, seconds);
  } else if (held && held.endsAt <= mono) {
    giveUp(context, resource);
  }
}

function renew(context: StepContext, resource: ResourceId, seconds: number): void {
  const { mono } = context.now;
  const { held } = context.state.leases;
  set(context, { held: { ...held, [resource]: { renewedAt: mono, endsAt: mono + 1000 * seconds } } });
  context.emit({ kind: "lease", resource, seconds });
}

/** The kernel should have removed the address already, but a delayed renewal may have added it again. */
function giveUp(context: StepContext, resource: ResourceId): void {
  const { lapsed } = context.state.leases;
  forget(context, resource);
  set(context, { lapsed: [...lapsed, resource] });
  context.emit({ kind: "lease", resource, seconds: 0 });
  context.trace(
    "warn",
    "operation.lease-expired",
    { resource },
    `${resource}: its lease has run out: nobody vouches for this node`,
  );
}

/** This node stayed in its view, so the address is still assigned to it. */
function putBack(context: StepContext, resource: ResourceId): void {
  forget(context, resource);
  repair(context, resource, traceCause(context, cause("lease-expired", [], "its lease had run out")));
}

function forget(context: StepContext, resource: ResourceId): void {
  const { held, lapsed } = context.state.leases;
  const { [resource]: _over, ...others } = held;
  set(context, { held: others, lapsed: lapsed.filter((each) => each !== resource) });
}

/** Marks the address as expired and returns true if it has no valid lease. It must not be restored without one. */
function noteRunOut(context: StepContext, resource: ResourceId): boolean {
  const { leased, lapsed } = context.state.leases;
  if (!leased.includes(resource) || lifetimeUntil(mayHoldUntil(context), context.now.mono) > 0) return false;
  if (!lapsed.includes(resource)) giveUp(context, resource);
  return true;
}

/** Removes the records of expired addresses from a join report, so that the new DC probes them. */
export function withoutRunOut(context: StepContext, operations: NodeStatus["operations"]): NodeStatus["operations"] {
  const over = context.state.leases.lapsed;
  if (over.length === 0) return operations;
  for (const resource of over) {
    stopMonitors(context, resource);
    forget(context, resource);
  }
  const { active, ...execution } = context.state.execution;
  const kept = Object.entries(active).filter(([resource]) => !over.includes(resource));
  setExecutorState(context, { execution: { ...execution, active: Object.fromEntries(kept) } });
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !over.includes(resource)));
}

function set(context: StepContext, changes: Partial<LeaseState>): void {
  setExecutorState(context, { leases: { ...context.state.leases, ...changes } });
}

/** Handles the removal of an address from its interface. `description` names the address and the interface. */
export function addressGone(context: StepContext, resource: ResourceId, what: string): void {
  if (noteRunOut(context, resource)) return;
  context.trace("warn", "operation.address-lost", { resource, cause: storedText(what) }, `${resource}: ${what}`);
  repair(context, resource, what);
}
