/** Tracks which leased addresses really answer, for the history and for the detection of a slow holder (lease/lapses.ts). */

import { type LapseFacts, observeLapses, slownessOf } from "../../lease/lapses.js";
import { type AddressState, isLease } from "../../lease/state.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { currentQuorum } from "../context/queries.js";
import { resourcesBeingAdded } from "../executor/active-resources.js";
import type { NodeState, StepContext } from "./state.js";
import { setLeasesState } from "./writer.js";

export function handleLateRenewals(context: StepContext, closedSince: Readonly<Record<ResourceId, Millis>>): void {
  setLeasesState(context, { closedSince });
}

/** Call it before a lapsed lease is resumed or expired, after which its end is no longer known. */
export function trackLapses(context: StepContext): void {
  updateAnswering(context);
  const { leases } = context.state;
  const facts = lapseFacts(context);
  const lapses = observeLapses(leases.lapses, facts);
  const slowness = leases.holder.leased.length > 0 ? slownessOf(lapses, facts) : undefined;
  if (lapses === leases.lapses && slowness === leases.slowness) return;
  if (slowness === "lapsing" && leases.slowness !== "lapsing")
    context.trace("warn", "operation.slow-holder", {}, "this node keeps renewing its leases too late; check its load");
  setLeasesState(context, { lapses, slowness });
}

function updateAnswering(context: StepContext): void {
  const { leases, executor } = context.state;
  const answering: ResourceId[] = [];
  const silentSince: Record<ResourceId, Millis> = {};
  for (const [resource, address] of Object.entries(leases.holder.addresses)) {
    // The node has left a released address to the DC of a new view, so it is no longer meant to answer.
    if (address.kind === "released") continue;
    const known = getOwn(leases.silentSince, resource);
    const since = findSilence(context, resource, address);
    // A new lease does not help until the agent has added the address.
    const isMissing =
      resourcesBeingAdded(executor.execution.calls).has(resource) && !leases.answering.includes(resource);
    if (since === undefined && !isMissing) answering.push(resource);
    else if (known !== undefined) silentSince[resource] = known;
    else if (since !== undefined && leases.answering.includes(resource)) silentSince[resource] = since;
  }
  if (!deepEqual(answering, leases.answering) || !deepEqual(silentSince, leases.silentSince))
    setLeasesState(context, { answering, silentSince });
}

/** Returns the monotonic time since which the address has had no lease or a closed gate, or else undefined. */
function findSilence({ state, now }: StepContext, resource: ResourceId, address: AddressState): Millis | undefined {
  const closedSince = getOwn(state.leases.closedSince, resource) ?? Number.POSITIVE_INFINITY;
  const since = Math.min(closedSince, isLease(address) ? address.endsAt : now.mono);
  return since <= now.mono ? since : undefined;
}

function lapseFacts({ state, now }: StepContext): LapseFacts {
  const times = Object.values(state.leases.silentSince);
  return {
    now: now.mono,
    tokenMs: state.timing.tokenMs,
    silentSince: times.length > 0 ? Math.min(...times) : undefined,
    quorum: quorumDuringLapse(state),
    stalledAt: state.peers.stalls.own.at(-1)?.at ?? Number.NEGATIVE_INFINITY,
  };
}

function quorumDuringLapse(state: NodeState): LapseFacts["quorum"] {
  // A node that was frozen sees no view without quorum. It only learns that the others have had one without it.
  if ((state.status.quorum?.view.epoch ?? 0) < state.leases.acks.missedEpoch) return "lost";
  const quorum = currentQuorum(state);
  if (!quorum) return "unknown";
  return quorum.quorate ? "present" : "lost";
}
