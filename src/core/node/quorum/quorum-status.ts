/**
 * Evaluates the quorum of the current view. The DC computes the result and replicates it as part of the status.
 *
 * Only the DC knows all inputs: the newest membership configuration among the members, and the witness's votes. Its
 * result is valid for its own view only. A node without a view, or whose DC has not sent a result yet, has no quorum.
 */

import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import type { ClusterStatus, QuorumStatus } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import { evaluateQuorum, type QuorumResult } from "../../cluster/quorum/quorum.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import { joinPublic, publicText } from "../../model/public-text.js";
import { cause, causeCode, storedText, traceCause } from "../../model/trace.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import { currentMembershipConfig, currentQuorum, newestRevision } from "../context/queries.js";
import { laterBootsAmong } from "../peers/forced-boots.js";
import { isOverruled } from "../peers/generations.js";
import { markAllSeen } from "../peers/membership.js";
import { isRemoved } from "../peers/removal.js";
import { changeStatus } from "../replication/broadcast.js";
import { nonVotingMembers } from "../replication/state-recovery.js";
import { setReplicaPosition } from "../replication/status-replica.js";
import type { QuorumInputs, StepContext } from "./state.js";
import { awaitsWitnessRenewal, grantedWitnessVotes, replacesWitness } from "./witness-client.js";
import { setQuorumDcState } from "./writer.js";

/** Evaluates quorum from the DC's current state. */
export function computeQuorumStatus(context: StepContext): QuorumStatus {
  const { view } = context.dc;
  const { previousMembership } = newestRevision(context.state);
  const { codes, ...result } = evaluateViewQuorum(context, currentMembershipConfig(context.state), previousMembership);
  traceCause(context, { code: codes.join(","), text: result.note });
  const laterBoots = laterBootsAmong(context.state, memberNames(view));
  return { view: view.id, ...result, ...(laterBoots.length > 0 && { laterBoots }) };
}

/** Returns whether the DC's view is quorate. With `except`, the votes of that member do not count. */
export function hasQuorum(context: StepContext, except?: NodeName): boolean {
  const { previousMembership } = newestRevision(context.state);
  return evaluateViewQuorum(context, currentMembershipConfig(context.state), previousMembership, except).quorate;
}

/** Evaluates the current view under the given configuration, or under the joint configuration if two are given. */
export function evaluateViewQuorum(
  context: StepContext,
  config: MembershipConfig,
  previousConfig?: MembershipConfig,
  except?: NodeName,
): QuorumResult {
  const { allSeen, witnessVotes: grantedVotes } = collectQuorumInputs(context);
  const witnessVotes = previousConfig && replacesWitness(previousConfig, config) ? 0 : grantedVotes;
  const nonVoting = nonVotingMembers(context, config);
  const members = memberNames(context.dc.view).filter((node) => node !== except && !nonVoting.includes(node));
  const laterBoots = laterBootsAmong(context.state, members);
  const result = evaluateQuorum({ members, laterBoots, config, previousConfig, allSeen, witnessVotes });
  if (isRemoved(context.state)) {
    const note = publicText`${context.self} was removed from the cluster`;
    return { ...result, quorate: false, codes: ["removed"], note };
  }
  if (isOverruled(context.state)) {
    const note = publicText`${result.note}, but quorum was forced on other nodes`;
    return { ...result, quorate: false, codes: [...result.codes, "overruled"], note };
  }
  if (nonVoting.length === 0) return result;
  const codes = [...result.codes, causeCode("non-voting", nonVoting)];
  return {
    ...result,
    codes,
    note: publicText`${result.note}, not counting ${joinPublic(nonVoting, " ")} (state directory is new or damaged)`,
  };
}

/** Returns the inputs of the evaluation that can change within a view. */
function collectQuorumInputs(context: StepContext): QuorumInputs {
  return {
    revision: newestRevision(context.state),
    allSeen: context.state.membership.allSeen,
    isOverruled: isOverruled(context.state),
    witnessVotes: grantedWitnessVotes(context),
    nonVoting: nonVotingMembers(context, currentMembershipConfig(context.state)).join(" "),
    laterBoots: laterBootsAmong(context.state, memberNames(context.dc.view)).join(" "),
  };
}

/** Re-evaluates quorum if an input has changed, and broadcasts a changed result. */
export function updateQuorum(context: StepContext): void {
  if (context.dc.phase !== "ready") return;
  const inputs = collectQuorumInputs(context);
  if (
    context.dc.quorum.quorumInputs &&
    (sameInputs(context.dc.quorum.quorumInputs, inputs) || awaitsWitnessRenewal(context))
  )
    return;
  const before = context.state.status.quorum;
  const wasOverruled = context.dc.quorum.quorumInputs?.isOverruled ?? false;
  const quorum = computeQuorumStatus(context);
  setQuorumDcState(context, { quorumInputs: inputs, quorateSince: quorateSince(context, quorum.quorate) });
  if (before && sameQuorumStatus(before, quorum)) return;
  changeStatus(context, [{ kind: "quorum", status: quorum }], { kind: "nothing" });
  logQuorum(context, before, quorum);
  if (before?.quorate !== quorum.quorate)
    context.abortTransition(
      quorum.quorate ? cause("quorum-gained", [], "quorum gained") : cause("quorum-lost", [], "quorum lost"),
    );
  else if (inputs.isOverruled !== wasOverruled)
    context.abortTransition(cause("forced-elsewhere", [], "quorum was forced on other nodes"));
}

/**
 * Returns the monotonic time at which quorum began, or undefined without quorum. It is reset at a view's first
 * evaluation, because quorum may have lapsed in the join.
 */
function quorateSince({ dc, now }: StepContext, quorate: boolean): number | undefined {
  if (!quorate) return undefined;
  return dc.quorum.quorumInputs ? (dc.quorum.quorateSince ?? now.mono) : now.mono;
}

function sameInputs(a: QuorumInputs, b: QuorumInputs): boolean {
  const same = a.revision === b.revision && a.allSeen === b.allSeen && a.witnessVotes === b.witnessVotes;
  return same && a.nonVoting === b.nonVoting && a.laterBoots === b.laterBoots && a.isOverruled === b.isOverruled;
}

function sameQuorumStatus(a: QuorumStatus, b: QuorumStatus): boolean {
  return (
    sameViewId(a.view, b.view) && a.quorate === b.quorate && a.note === b.note && deepEqual(a.laterBoots, b.laterBoots)
  );
}

/**
 * Reacts to a snapshot or status change from the DC.
 *
 * The replica's position advances only with quorum. An inquorate partition's knowledge of the other nodes is older than
 * their own, however high its epoch.
 */
export function onQuorumStatusReceived(
  context: StepContext,
  message: { view: ViewId; number: number },
  before: ClusterStatus,
): void {
  const quorum = currentQuorum(context.state);
  if (!quorum) return;
  if (!before.quorum || !sameQuorumStatus(before.quorum, quorum)) logQuorum(context, before.quorum, quorum);
  if (!quorum.quorate) return;
  setReplicaPosition(context, message.view, message.number);
  // wait_for_all delays only the first quorum. That also holds if a later change turns it on, as two_node does.
  if (!context.state.membership.allSeen) markAllSeen(context);
}

function logQuorum(
  context: StepContext,
  before: QuorumStatus | undefined,
  { view, quorate, note }: QuorumStatus,
): void {
  const isUnchanged = before && sameViewId(before.view, view) && before.quorate === quorate;
  const level = isUnchanged ? "debug" : quorate ? "info" : "warn";
  context.trace(
    level,
    quorate ? "quorum.quorate" : "quorum.inquorate",
    { votes: storedText(note) },
    `${quorate ? "quorate" : "NOT quorate"}: ${note}`,
  );
}

/** Records that the view is quorate from now on. Used if it has quorum as soon as the join has gathered its members. */
export function markQuorate(context: StepContext): void {
  setQuorumDcState(context, { quorateSince: context.now.mono });
}
