/**
 * Evaluates the quorum of the current view. The DC computes the result and replicates it as part of the status.
 *
 * Only the DC knows all inputs: the newest membership configuration among the members, and the witness's votes. Its
 * result is valid for its own view only. A node without a view, or whose DC has not sent a result yet, has no quorum.
 */

import type { MembershipConfig } from "../../cib/membership-config.js";
import type { ClusterStatus, QuorumStatus } from "../../cib/status.js";
import { memberNames } from "../../membership/view.js";
import { cause, causeCode, storedText, traceCause } from "../../model/trace.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import { evaluateQuorum, type QuorumResult } from "../../quorum/quorum.js";
import { layoutInForce, newestRevision, quorumWord } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { markAllSeen } from "../peers/membership.js";
import { changeStatus } from "../replication/broadcast.js";
import { nonVotingMembers } from "../replication/state-recovery.js";
import { setReplicaPosition } from "../replication/status-replica.js";
import type { JudgedOn } from "./state.js";
import { awaitsRenewal, lentVotes, replacesWitness } from "./witness-client.js";
import { setQuorumDcState } from "./writer.js";

/** Evaluates quorum from the DC's current state. */
export function judge(context: StepContext): QuorumStatus {
  const { view } = context.dc;
  const { layoutBefore } = newestRevision(context.state);
  const { codes, ...verdict } = judgeBy(context, layoutInForce(context.state), layoutBefore);
  traceCause(context, { code: codes.join(","), text: verdict.note });
  return { view: view.id, ...verdict };
}

export function hasQuorum(context: StepContext): boolean {
  return judgeBy(context, layoutInForce(context.state), newestRevision(context.state).layoutBefore).quorate;
}

/** Evaluates the current view under the given configuration, or under the joint configuration if two are given. */
export function judgeBy(context: StepContext, layout: MembershipConfig, layoutBefore?: MembershipConfig): QuorumResult {
  const { allSeen, witnessVotes: lent } = groundsOf(context);
  const witnessVotes = layoutBefore && replacesWitness(layoutBefore, layout) ? 0 : lent;
  const uncounted = nonVotingMembers(context, layout);
  const members = memberNames(context.dc.view).filter((node) => !uncounted.includes(node));
  const verdict = evaluateQuorum({ members, config: layout, previousConfig: layoutBefore, allSeen, witnessVotes });
  if (uncounted.length === 0) return verdict;
  const codes = [...verdict.codes, causeCode("non-voting", uncounted)];
  return {
    ...verdict,
    codes,
    note: `${verdict.note}, not counting ${uncounted.join(" ")} (new, or lost what it knew)`,
  };
}

/** The inputs of the evaluation that can change within a view. */
function groundsOf(context: StepContext): JudgedOn {
  return {
    revision: newestRevision(context.state),
    allSeen: context.state.membership.allSeen,
    witnessVotes: lentVotes(context),
    uncounted: nonVotingMembers(context, layoutInForce(context.state)).join(" "),
  };
}

/** Re-evaluates quorum if an input has changed, and broadcasts a changed result. */
export function updateQuorum(context: StepContext): void {
  if (context.dc.phase !== "ready") return;
  const grounds = groundsOf(context);
  if (context.dc.quorumInputs && (sameGrounds(context.dc.quorumInputs, grounds) || awaitsRenewal(context))) return;
  const before = context.state.status.quorum;
  const word = judge(context);
  setQuorumDcState(context, { quorumInputs: grounds, quorateSince: quorateSince(context, word.quorate) });
  if (before && sameWord(before, word)) return;
  changeStatus(context, [{ kind: "quorum", status: word }], { kind: "nothing" });
  announce(context, before, word);
  if (before?.quorate !== word.quorate)
    context.abortTransition(
      word.quorate
        ? cause("quorum-gained", [], "the view is quorate")
        : cause("quorum-lost", [], "the view has lost quorum"),
    );
}

/** Restarts at the first evaluation of a view: quorum was not tracked during the join, and may have lapsed. */
function quorateSince({ dc, now }: StepContext, quorate: boolean): number | undefined {
  if (!quorate) return undefined;
  return dc.quorumInputs ? (dc.quorateSince ?? now.mono) : now.mono;
}

function sameGrounds(a: JudgedOn, b: JudgedOn): boolean {
  const same = a.revision === b.revision && a.allSeen === b.allSeen && a.witnessVotes === b.witnessVotes;
  return same && a.uncounted === b.uncounted;
}

function sameWord(a: QuorumStatus, b: QuorumStatus): boolean {
  return sameViewId(a.view, b.view) && a.quorate === b.quorate && a.note === b.note;
}

/**
 * Reacts to a snapshot or status change from the DC.
 *
 * The replica's position advances only with quorum. An inquorate partition's knowledge of the other nodes is older than
 * their own, however high its epoch.
 */
export function followVerdict(
  context: StepContext,
  order: { view: ViewId; number: number },
  before: ClusterStatus,
): void {
  const word = quorumWord(context.state);
  if (!word) return;
  if (!before.quorum || !sameWord(before.quorum, word)) announce(context, before.quorum, word);
  if (!word.quorate) return;
  setReplicaPosition(context, order.view, order.number);
  rememberAllSeen(context);
}

/** With wait_for_all, a quorate view implies that some member has seen all nodes. Every member inherits that. */
function rememberAllSeen(context: StepContext): void {
  const { membership, membershipConfig } = context.state;
  if (!membershipConfig.quorum.waitForAll || membership.allSeen) return;
  markAllSeen(context);
}

function announce(context: StepContext, before: QuorumStatus | undefined, { view, quorate, note }: QuorumStatus): void {
  const kept = before && sameViewId(before.view, view) && before.quorate === quorate;
  const level = kept ? "debug" : quorate ? "info" : "warn";
  context.trace(
    level,
    quorate ? "quorum.quorate" : "quorum.inquorate",
    { votes: storedText(note) },
    `${quorate ? "quorate" : "NOT quorate"}: ${note}`,
  );
}

/** For a view that is quorate as soon as the join has gathered its members. */
export function markQuorate(context: StepContext): void {
  setQuorumDcState(context, { quorateSince: context.now.mono });
}
