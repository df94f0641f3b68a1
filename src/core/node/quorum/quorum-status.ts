/**
 * The quorum of the present view: judged by the DC alone, replicated as a part of the status, believed by the others.
 *
 * Only the DC of a view knows all that the verdict rests on: the newest layout among its members, and what the witness
 * lends. The word of a DC holds for its view only; a node that is in no view, or whose DC has not judged yet, has no quorum.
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

/** The DC's, on all that it knows at this moment. */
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

/** How the present view would fare by a layout; or while that follows another one. */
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

/** All that can change within a view. */
function groundsOf(context: StepContext): JudgedOn {
  return {
    revision: newestRevision(context.state),
    allSeen: context.state.membership.allSeen,
    witnessVotes: lentVotes(context),
    uncounted: nonVotingMembers(context, layoutInForce(context.state)).join(" "),
  };
}

/** Something that the verdict rests on may have changed: if it did, every member is told. */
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

/** Nothing was judged while the view was brought together: what held at its beginning may not have held throughout. */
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
 * The DC has sent its table, or a change of it. How far this node followed counts while there is quorum: what a part
 * without quorum thinks of the others is older than what those did meanwhile, whatever the epoch.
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

/** A view that waits for all nodes is quorate only if one of its members has seen them all: then that is known to each. */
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
