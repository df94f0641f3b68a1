/** Answers the questions that the state machine of leased addresses (cluster/lease/holder.ts) asks about this node. */

import { releasesResource } from "../../cib/addresses/address-agents.js";
import { addsAddress } from "../../cib/addresses/address-operations.js";
import { provesInactive } from "../../cib/operations/operation-result.js";
import { type ClusterStatus, operationKey, recordsOf } from "../../cib/status.js";
import { acknowledgedByQuorum } from "../../cluster/lease/acks.js";
import type { HolderEnvironment } from "../../cluster/lease/holder.js";
import { isOverloaded } from "../../cluster/lease/lapses.js";
import { actingView } from "../../cluster/membership/membership.js";
import { hasQuorum } from "../../cluster/quorum/quorum.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import { currentMembershipConfig, isQuorate, newestRevision } from "../context/queries.js";
import { resourcesBeingAdded } from "../executor/active-resources.js";
import { isMigratingAway } from "../executor/address-repair.js";
import type { Call } from "../executor/state.js";
import { mustEndLease } from "../executor/waiting-runs.js";
import { laterBootsAmong } from "../peers/forced-boots.js";
import { isRemoved } from "../peers/removal.js";
import { isWitnessBeingReplaced } from "../quorum/witness-client.js";
import { mayExtendClaim } from "./extension.js";
import { membershipLeaseStart, quorateUntil } from "./membership-lease.js";
import type { NodeState, StepContext } from "./state.js";

export function holderEnvironment(context: StepContext): HolderEnvironment {
  const { state, self } = context;
  const { status } = state;
  const { active, calls } = state.executor.execution;
  const view = actingView(state.membership);
  return {
    now: context.now.mono,
    startedAt: state.startedAt,
    timing: state.timing,
    isFenced: state.fenced,
    missedEpoch: state.leases.acks.missedEpoch,
    view: view?.id,
    isQuorate: isQuorate(state),
    awaitsOtherLeases: status.leases?.expired === false,
    mayExtendClaim: () => mayExtendClaim(state),
    acknowledgedByQuorum: once(() => newestQuorumAck(context)),
    acknowledgedByView: once(() => (view ? membershipLeaseStart(context, view) : Number.NEGATIVE_INFINITY)),
    quorateUntil: once(() => quorateUntil(context)),
    isActive: (resource) => getOwn(active, resource) !== undefined,
    isBeingAdded: (resource) => resourcesBeingAdded(calls).has(resource),
    isOvertaken: (resource) => isOvertaken(state, resource),
    wasFoundInactive: (resource) => recordsOf(status.nodes[self], resource).some(provesInactive),
    mayBeActiveElsewhere: (resource) =>
      Object.keys(status.nodes).some((node) => node !== self && mayBeActiveOn(status, node, resource)),
    mustAbandon: (resource) =>
      mustEndLease(state, resource) ||
      (isOverloaded(state.leases.lapses, context.now.mono) && isLeaving(context, resource)),
  };
}

/**
 * Returns whether the executor still has an operation for the address that the node has answered itself, and no later
 * one that adds the address.
 */
function isOvertaken({ leases: { overtaken }, executor }: NodeState, resource: ResourceId): boolean {
  const concerns = ({ spec }: Call): boolean => spec.resource === resource;
  if (!Object.values(overtaken).some(({ call }) => concerns(call))) return false;
  return !Object.entries(executor.execution.calls).some(
    ([key, call]) => concerns(call) && addsAddress(call.spec) && !overtaken[Number(key)],
  );
}

/** Returns whether the DC has recorded an operation that takes the address off this node. */
function isLeaving(context: StepContext, resource: ResourceId): boolean {
  const { state, self } = context;
  const agent = getOwn(state.executor.execution.active, resource)?.agent;
  if (!agent) return false;
  if (isMigratingAway(context, resource) && releasesResource({ agent, operation: "migrate_to" })) return true;
  return state.status.nodes[self]?.operations[operationKey(resource, "stop", 0)]?.outcome === "pending";
}

/** Returns a function that calls `compute` at most once, because each address asks for the same times. */
function once(compute: () => number): () => number {
  let time: number | undefined;
  return () => {
    time ??= compute();
    return time;
  };
}

export function newestQuorumAck({ state, self, now }: StepContext): number {
  if (isRemoved(state)) return Number.NEGATIVE_INFINITY;
  const witnessSentAt = isWitnessBeingReplaced(state) ? undefined : state.quorum.witness.claimSentAt;
  const config = currentMembershipConfig(state);
  const previousConfig = newestRevision(state).previousMembership;
  const { allSeen } = state.membership;
  const isExtended = mayExtendClaim(state);
  const isQuorum = (acknowledging: readonly NodeName[], hasWitness: boolean) => {
    const peers = acknowledging.filter((node) => !isExtended || state.leases.acks.peers[node]?.allowsExtension);
    const witnessVotes = hasWitness ? Number.POSITIVE_INFINITY : 0;
    const members = [self, ...peers];
    const laterBoots = laterBootsAmong(state, members);
    return hasQuorum({ config, previousConfig, allSeen, members, laterBoots, witnessVotes });
  };
  return acknowledgedByQuorum(state.leases.acks, witnessSentAt ?? Number.NEGATIVE_INFINITY, isQuorum, now.mono);
}

function mayBeActiveOn(status: ClusterStatus, node: NodeName, resource: ResourceId): boolean {
  if (status.nodes[node]?.state !== "member" && status.leases?.expired) return false;
  const records = recordsOf(status.nodes[node], resource).toSorted((a, b) => a.callId - b.callId);
  const latest = records.at(-1);
  return latest !== undefined && !provesInactive(latest) && latest.rc !== OcfRc.notInstalled;
}
