/**
 * Connects a node to the witness. Every node reports its presence; the DC also requests the votes for its view.
 *
 * A view that needs the witness's votes briefly delays its first scheduler run for the answer. It would otherwise stop
 * all resources, only to start them again.
 *
 * Never: votes count after their lease has expired. The lease is checked first in every step, so this holds after a
 * stall.
 * Never: votes count while one witness replaces another, since the two could grant them to different partitions.
 */

import {
  confirmedOffNodes,
  isEtcdWitness,
  type MembershipConfig,
  type WitnessOptions,
  witnessIdentity,
} from "../../cib/membership/membership-config.js";
import { credentialsOf } from "../../cib/revisions/revision.js";
import type { EtcdResult } from "../../cluster/etcd/messages.js";
import { currentClaimMs } from "../../cluster/lease/claims.js";
import { memberNames } from "../../cluster/membership/view.js";
import { evaluateQuorum, forcedConfig, maxWitnessVotes, nonVotersOf, sumVotes } from "../../cluster/quorum/quorum.js";
import {
  awaitsVotes,
  holdsVotes,
  INITIAL_WITNESS_CLIENT,
  stepWitnessClient,
  type WitnessClientEnvironment,
  type WitnessClientInput,
  witnessClientDeadline,
} from "../../cluster/witness/client.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { WitnessStatus } from "../../protocol/client-api.js";
import type { WitnessQueryOutcome } from "../../protocol/host-io.js";
import { currentMembershipConfig, currentQuorum, newestRevision } from "../context/queries.js";
import { laterBootsAmong } from "../peers/forced-boots.js";
import { isRemoved } from "../peers/removal.js";
import { askEtcdDevice, continueEtcdDevice } from "./etcd-device.js";
import { INITIAL_QUORUM_STATE, type NodeState, type StepContext } from "./state.js";
import { setQuorumState } from "./writer.js";

export function driveWitnessClient(context: StepContext, input: WitnessClientInput = { kind: "tick" }): void {
  const { witness: before } = context.state.quorum;
  if (!usesWitness(context.state)) return;
  const environment = buildEnvironment(context.state);
  const { state, effects } = stepWitnessClient(before, input, environment, context.now.mono);
  if (state !== before) setQuorumState(context, { witness: state });
  if (state.endpoint !== before.endpoint) setQuorumState(context, { etcdDevice: INITIAL_QUORUM_STATE.etcdDevice });
  for (const effect of effects) {
    if (effect.kind === "outranked") context.driveMembership(effect);
    else if (effect.kind !== "ask") context.emit(effect);
    else if (!isEtcdWitness(effect.witness)) context.emit({ ...effect, kind: "query-witness" });
    else {
      const failure = askEtcdDevice(context, effect.request);
      if (failure) driveWitnessClient(context, failure);
    }
  }
}

/** Returns whether this node has a witness, or has had one. */
export function usesWitness(state: NodeState): boolean {
  return witnessToQuery(state) !== undefined || state.quorum.witness !== INITIAL_WITNESS_CLIENT;
}

export function handleEtcdDeviceResult(context: StepContext, correlationId: number, result: EtcdResult): void {
  const outcome = continueEtcdDevice(context, correlationId, result);
  if (outcome) driveWitnessClient(context, outcome);
}

export function handleWitnessOutcome(context: StepContext, queryNumber: number, outcome: WitnessQueryOutcome): void {
  driveWitnessClient(
    context,
    outcome.kind === "answered" ? outcome : { kind: "failed", number: queryNumber, reason: outcome.reason },
  );
}

/**
 * Returns the witness's votes for this DC's view: 0, or Infinity, meaning as many as the membership configuration
 * allows.
 */
export function grantedWitnessVotes(context: StepContext): number {
  if (!context.state.quorum.witness.lease) return 0;
  const { view, change, strict } = buildEnvironment(context.state);
  const requiredVersion = strict ? change : undefined;
  if (
    isWitnessBeingReplaced(context.state) ||
    !holdsVotes(context.state.quorum.witness, view, requiredVersion, context.now.mono)
  )
    return 0;
  return Number.POSITIVE_INFINITY;
}

/** Returns the remaining time of the witness's lease, if this DC's quorum depends on it; otherwise undefined. */
export function witnessLeaseRemainingMs({ state, now }: StepContext): Millis | undefined {
  const { lease } = state.quorum.witness;
  return lease && dependsOnWitness(state) ? Math.max(0, Math.floor(lease.until - now.mono)) : undefined;
}

/**
 * Returns the monotonic time until which the witness's acknowledgements let nodes outside this DC's view hold leased
 * addresses.
 */
export function witnessClaimsEndAt(state: NodeState): number {
  const endAt = state.quorum.witness.lease?.otherClaimsEndAt;
  // A view that is quorate on its own shares a node with every quorum of acknowledgements.
  return endAt !== undefined && dependsOnWitness(state) ? endAt : Number.NEGATIVE_INFINITY;
}

/** Returns whether quorum depends on the witness and its first answer is still outstanding. */
export function awaitsWitness(context: StepContext): boolean {
  const environment = buildEnvironment(context.state);
  if (!environment.witness || !awaitsVotes(context.state.quorum.witness, environment, context.now.mono)) return false;
  return dependsOnWitness(context.state);
}

/**
 * Returns whether the witness answers, and has not refused its votes to this node's view. Of a view, only the DC knows
 * that.
 */
export function countsOnWitness({ quorum: { witness }, dc, membership }: NodeState): boolean {
  if (witness.lastError !== "" || (membership.acting && !dc)) return false;
  return witness.lastVerdict?.verdict !== "refused";
}

/** Returns whether this DC's view is quorate with the witness's votes, but not without them. */
function dependsOnWitness(state: NodeState): boolean {
  const { dc, membership } = state;
  if (!dc) return false;
  const { previousMembership } = newestRevision(state);
  const inputs = {
    members: memberNames(dc.view),
    laterBoots: laterBootsAmong(state, memberNames(dc.view)),
    config: currentMembershipConfig(state),
    previousConfig: previousMembership,
  };
  const quorateWith = (witnessVotes: number) => {
    return evaluateQuorum({ ...inputs, allSeen: membership.allSeen, witnessVotes }).quorate;
  };
  return !quorateWith(0) && quorateWith(Number.POSITIVE_INFINITY);
}

/**
 * Returns whether the newest revision is safe: either quorum does not depend on the witness, or the witness has stored
 * it.
 */
export function isWitnessUpToDate(context: StepContext): boolean {
  const { view, change } = buildEnvironment(context.state);
  return !dependsOnWitness(context.state) || holdsVotes(context.state.quorum.witness, view, change, context.now.mono);
}

/**
 * Returns whether the witness has yet to renew its votes for a joint configuration. The previous result stands until
 * then.
 */
export function awaitsWitnessRenewal(context: StepContext): boolean {
  const { view, strict } = buildEnvironment(context.state);
  return (
    strict && holdsVotes(context.state.quorum.witness, view, undefined, context.now.mono) && awaitsWitness(context)
  );
}

/** Returns the monotonic time at which the witness client's next timer expires, or Infinity without a witness. */
export function witnessDeadline(state: NodeState, now: Millis): Millis {
  if (!witnessToQuery(state)) return Number.POSITIVE_INFINITY;
  return witnessClientDeadline(state.quorum.witness, buildEnvironment(state), now);
}

/** Returns the witness's contact and votes for the status, or undefined for a cluster without a witness. */
export function witnessStatus(state: NodeState): WitnessStatus | undefined {
  const { witness: client } = state.quorum;
  const { membershipConfig, membership, steppedAt } = state;
  const { witness } = membershipConfig.quorum;
  if (!witness) return undefined;
  const quorum = currentQuorum(state);
  const memberVotes = sumVotes(memberNames(membership.view), membershipConfig);
  const { address, port, algorithm } = witness;
  return {
    address,
    port,
    algorithm,
    contact: client.lastError === undefined ? "none" : client.lastError === "" ? "answers" : "silent",
    grantedVotes: quorum ? Math.max(0, quorum.votes - memberVotes) : 0,
    maxVotes: maxWitnessVotes(membershipConfig),
    reason: client.lastError || (client.lease ? "" : (client.lastVerdict?.reason ?? "")),
    leaseLeftMs: client.lease ? Math.max(0, Math.round(client.lease.until - steppedAt)) : 0,
  };
}

export function sameWitnessStatus(a: NodeState, b: NodeState): boolean {
  const one = a.quorum.witness;
  const other = b.quorum.witness;
  if (one === other) return true;
  return one.lastError === other.lastError && one.lastVerdict === other.lastVerdict && !one.lease === !other.lease;
}

function buildEnvironment(state: NodeState): WitnessClientEnvironment {
  const { settings, nodeIds, dc } = state;
  const { incarnation, tokenMs } = settings;
  const { version, previousMembership } = newestRevision(state);
  const strict = previousMembership !== undefined;
  const witness = witnessToQuery(state);
  // After forced quorum, the stored revision keeps the votes from a returning node that cannot hear the survivors.
  const isForced = confirmedOffNodes(state.membershipConfig).length > 0;
  const mustStoreRevision = strict || (witness !== undefined && (isForced || dependsOnWitness(state)));
  const query = { revision: version, ...(mustStoreRevision ? { change: version } : {}), strict, view: dc?.view };
  return {
    witness,
    identity: witnessIdentity(witnessConfig(state)),
    incarnation,
    tokenMs,
    minTokenMs: state.timing.minMs,
    nodeIds,
    nonVoters: listNonVoters(state),
    removals: credentialsOf(newestRevision(state)).removals?.filter(({ node }) => !Object.hasOwn(nodeIds, node)),
    ...query,
    fitness: state.fitness.report,
    claimMs: (now) => currentClaimMs(state.leases.holder, now),
  };
}

/** Returns the nodes that the witness must not count. That includes those which a joint configuration removes. */
function listNonVoters(state: NodeState): readonly NodeName[] {
  const config = currentMembershipConfig(state);
  const removed = sortedKeys(state.nodeIds).filter((node) => !Object.hasOwn(config.nodes, node));
  return [...nonVotersOf(forcedConfig(config)), ...removed];
}

function witnessToQuery(state: NodeState): WitnessOptions | undefined {
  return isRemoved(state) ? undefined : witnessConfig(state).quorum.witness;
}

/**
 * Returns the membership configuration that names the witness. That is the previous one while the witness is being
 * removed, because the joint configuration still needs its votes.
 */
function witnessConfig(state: NodeState): MembershipConfig {
  const config = state.membershipConfig;
  return config.quorum.witness ? config : (newestRevision(state).previousMembership ?? config);
}

export function isWitnessBeingReplaced(state: NodeState): boolean {
  const { previousMembership } = newestRevision(state);
  return previousMembership !== undefined && replacesWitness(previousMembership, currentMembershipConfig(state));
}

/** Returns whether the change swaps one witness for another. Neither witness's votes count during such a change. */
export function replacesWitness(before: MembershipConfig, after: MembershipConfig): boolean {
  const oldWitness = witnessIdentity(before);
  const newWitness = witnessIdentity(after);
  return oldWitness !== undefined && newWitness !== undefined && oldWitness !== newWitness;
}
