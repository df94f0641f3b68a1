/**
 * Leased addresses at a node: those that are here are renewed while this node is wanted, and given up when their lease has run out
 * (lease/lease.ts says why that is safe, and quorum/membership-lease.ts who is wanted).
 *
 * In: who vouches for this node, what runs here.   Out: lifetimes for the kernel; a start that puts back what was given up too early.
 * Never: an address is renewed that this node may not hold any more; what has run out is reported as running here.
 */

import type { Revision } from "../../cib/revision.js";
import type { NodeStatus } from "../../cib/status.js";
import { leaseMs, lifetimeUntil } from "../../lease/lease.js";
import { actingView } from "../../membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { tryView } from "../../scheduler/checked-view.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { quorateUntil, vouchedSince } from "../quorum/membership-lease.js";
import { repair } from "./address-repair.js";
import { stopMonitors } from "./operations.js";
import type { LeaseState } from "./state.js";
import { setExecutorState } from "./writer.js";

/** Renewals within a token. */
const RENEWALS = 5;

export function holdsLeases({ leases }: Pick<NodeState, "leases">): boolean {
  return leases.leased.length > 0;
}

/** After every step. */
export function tendLeases(turn: StepContext): void {
  followRevision(turn);
  if (!holdsLeases(turn.state)) return;
  const until = mayHoldUntil(turn);
  for (const resource of turn.state.leases.leased) tend(turn, resource, until);
}

function followRevision(turn: StepContext): void {
  const revision = newestRevision(turn.state);
  const { twoNode } = turn.state.layout.quorum;
  if (turn.state.leases.of === revision) return;
  set(turn, { of: revision, leased: twoNode ? [] : leasedIn(turn, revision) });
  for (const resource of Object.keys(turn.state.leases.held)) {
    if (!turn.state.leases.leased.includes(resource)) keepForGood(turn, resource);
  }
}

function keepForGood(turn: StepContext, resource: ResourceId): void {
  forget(turn, resource);
  turn.emit({ kind: "lease", resource, seconds: Number.POSITIVE_INFINITY });
}

/** As the scheduler reads it: `requires` may stand at a group, or in the defaults. */
function leasedIn(turn: StepContext, { configuration }: Revision): readonly ResourceId[] {
  if (!JSON.stringify(configuration).includes('"lease"')) return [];
  const { table: status, nodeIds } = turn.state;
  const view = tryView({
    configuration,
    status,
    nodeIds,
    quorate: true,
    leases: "none",
    now: turn.now.wall,
  });
  if (!view) return turn.state.leases.leased;
  return view.settings.primitives.filter(({ requires }) => requires === "lease").map(({ id }) => id);
}

/** By this node's clock; what it can prove now is good for one lease. */
function mayHoldUntil(turn: StepContext): number {
  const view = actingView(turn.state.membership);
  if (!view || turn.state.fenced) return Number.NEGATIVE_INFINITY;
  return Math.min(vouchedSince(turn, view) + leaseMs(turn.state.settings.tokenMs), quorateUntil(turn));
}

function tend(turn: StepContext, resource: ResourceId, until: number): void {
  const { execution, leases, settings } = turn.state;
  const { mono } = turn.now;
  const held = leases.held[resource];
  if (!execution.active[resource]) {
    if (held || leases.lapsed.includes(resource)) forget(turn, resource);
    return;
  }
  const seconds = lifetimeUntil(until, mono);
  if (seconds > 0) {
    if (leases.lapsed.includes(resource)) putBack(turn, resource);
    else if (!held || mono - held.renewedAt >= settings.tokenMs / RENEWALS) renew(turn, resource, seconds);
  } else if (held && held.endsAt <= mono) {
    giveUp(turn, resource);
  }
}

function renew(turn: StepContext, resource: ResourceId, seconds: number): void {
  const { mono } = turn.now;
  const { held } = turn.state.leases;
  set(turn, { held: { ...held, [resource]: { renewedAt: mono, endsAt: mono + 1000 * seconds } } });
  turn.emit({ kind: "lease", resource, seconds });
}

/** The kernel has done it; a renewal that was held up on its way may have undone that. */
function giveUp(turn: StepContext, resource: ResourceId): void {
  const { lapsed } = turn.state.leases;
  forget(turn, resource);
  set(turn, { lapsed: [...lapsed, resource] });
  turn.emit({ kind: "lease", resource, seconds: 0 });
  turn.trace(
    "warn",
    "operation.lease-expired",
    { resource },
    `${resource}: its lease has run out: nobody vouches for this node`,
  );
}

/** This node did not fall out of its view, so the address is still meant to be here. */
function putBack(turn: StepContext, resource: ResourceId): void {
  forget(turn, resource);
  repair(turn, resource, traceCause(turn, cause("lease-expired", [], "its lease had run out")));
}

function forget(turn: StepContext, resource: ResourceId): void {
  const { held, lapsed } = turn.state.leases;
  const { [resource]: _over, ...others } = held;
  set(turn, { held: others, lapsed: lapsed.filter((each) => each !== resource) });
}

/** Whether the kernel took it away rightly: nobody is to put it back before this node is wanted again. */
export function noteRunOut(turn: StepContext, resource: ResourceId): boolean {
  const { leased, lapsed } = turn.state.leases;
  if (!leased.includes(resource) || lifetimeUntil(mayHoldUntil(turn), turn.now.mono) > 0) return false;
  if (!lapsed.includes(resource)) giveUp(turn, resource);
  return true;
}

/** For the next DC: of what has run out nothing is known here, so it looks. */
export function withoutRunOut(turn: StepContext, operations: NodeStatus["operations"]): NodeStatus["operations"] {
  const over = turn.state.leases.lapsed;
  if (over.length === 0) return operations;
  for (const resource of over) {
    stopMonitors(turn, resource);
    forget(turn, resource);
  }
  const { active, ...execution } = turn.state.execution;
  const kept = Object.entries(active).filter(([resource]) => !over.includes(resource));
  setExecutorState(turn, { execution: { ...execution, active: Object.fromEntries(kept) } });
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !over.includes(resource)));
}

function set(turn: StepContext, changes: Partial<LeaseState>): void {
  setExecutorState(turn, { leases: { ...turn.state.leases, ...changes } });
}
