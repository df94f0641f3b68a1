/** Tracks which leased addresses really answer, for the history and for the detection of a slow holder (cluster/lease/lapses.ts). */

import type { LateVoters } from "../../cib/health/conditions.js";
import { isLapsing, type LapseFacts, observeLapses, slownessOf } from "../../cluster/lease/lapses.js";
import { causeOfLapse, observeWait, type Voter } from "../../cluster/lease/late-voters.js";
import { type AddressState, heldLeases, isLease } from "../../cluster/lease/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { currentQuorum } from "../context/queries.js";
import { resourcesBeingAdded } from "../executor/active-resources.js";
import { mustEndLease } from "../executor/waiting-runs.js";
import { newestQuorumAck } from "./environment.js";
import type { NodeState, StepContext } from "./state.js";
import { setLeasesState } from "./writer.js";

export function handleLateRenewals(context: StepContext, closedSince: Readonly<Record<ResourceId, Millis>>): void {
  setLeasesState(context, { closedSince });
}

/** Call it before a lapsed lease is resumed or expired, after which its end is no longer known. */
export function trackLapses(context: StepContext): void {
  updateAnswering(context);
  updateWait(context);
  const facts = lapseFacts(context);
  const { silentSince, stalledAt, tokenMs } = facts;
  const { wait } = context.state.leases;
  const voters = silentSince === undefined ? undefined : causeOfLapse(wait, silentSince, stalledAt, tokenMs);
  trackOwnLapses(context, { ...facts, silentSince: voters ? undefined : silentSince });
  trackVotersLapses(context, { ...facts, silentSince: voters ? silentSince : undefined }, voters);
}

function trackOwnLapses(context: StepContext, facts: LapseFacts): void {
  const { leases } = context.state;
  const lapses = observeLapses(leases.lapses, facts);
  const slowness = leases.holder.leased.length > 0 ? slownessOf(lapses, facts) : undefined;
  if (lapses === leases.lapses && slowness === leases.slowness) return;
  if (slowness === "lapsing" && leases.slowness !== "lapsing")
    context.trace("warn", "operation.slow-holder", {}, "this node keeps renewing its leases too late; check its load");
  setLeasesState(context, { lapses, slowness });
}

/** `voters` have caused the ongoing lapse. */
function trackVotersLapses(context: StepContext, facts: LapseFacts, voters: LateVoters | undefined): void {
  const { leases } = context.state;
  // A stall of this node says nothing about the voters.
  const votersLapses = observeLapses(leases.votersLapses, { ...facts, stalledAt: Number.NEGATIVE_INFINITY });
  const isReported = leases.holder.leased.length > 0 && isLapsing(votersLapses, facts.now);
  const lateVoters = isReported ? (voters ?? leases.lateVoters) : undefined;
  if (votersLapses !== leases.votersLapses) setLeasesState(context, { votersLapses });
  if (deepEqual(lateVoters, leases.lateVoters)) return;
  setLeasesState(context, { lateVoters });
  if (!lateVoters) return;
  const names = [...lateVoters.nodes, ...(lateVoters.hasWitness ? ["witness"] : [])];
  const text = `the leases of this node keep lapsing, because these voters confirm them too late: ${names.join(", ")}`;
  context.trace("warn", "operation.late-voters", { voters: names }, `${text}; check their load and the network`);
}

function updateWait(context: StepContext): void {
  const { state, now, self } = context;
  const { leases, status } = state;
  const describeVoter = (node: NodeName): Voter => ({
    node,
    claimSentAt: getOwn(leases.acks.peers, node)?.claimSentAt ?? Number.NEGATIVE_INFINITY,
    hasStalled: getOwn(status.nodes, node)?.conditions?.slowness !== undefined,
  });
  const wait = observeWait(leases.wait, {
    now: now.mono,
    tokenMs: state.timing.tokenMs,
    leaseEndsAt: Math.min(...heldLeases(leases.holder).map(([, { endsAt }]) => endsAt)),
    quorumSentAt: () => newestQuorumAck(context),
    members: () => memberNames(state.membership.view).flatMap((node) => (node === self ? [] : describeVoter(node))),
    witnessSentAt: state.quorum.witness.claimSentAt ?? Number.NEGATIVE_INFINITY,
  });
  if (wait !== leases.wait) setLeasesState(context, { wait });
}

function updateAnswering(context: StepContext): void {
  const { leases, executor } = context.state;
  const answering: ResourceId[] = [];
  const silentSince: Record<ResourceId, Millis> = {};
  for (const [resource, address] of Object.entries(leases.holder.addresses)) {
    // The node has left a released address to the DC of a new view, so it is no longer meant to answer.
    if (address.kind === "released" || mustEndLease(context.state, resource)) continue;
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
