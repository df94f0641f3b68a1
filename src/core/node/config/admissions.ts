/**
 * The DC takes a machine that has redeemed a join token through the rest of its join.
 *
 * The node list and the quorum options change only when the machine's daemon is heard. If the node then does not get its
 * vote in time, both changes are undone. No step needs the command that began the join.
 *
 * Never: a join that is abandoned leaves a pair without two_node, or leaves a node that a cold start would wait for.
 * Scenarios: test/scenario/reconfiguration/join-*.scn
 */

import {
  type AdmissionRecord,
  type Credentials,
  withAdmission,
  withoutAdmission,
} from "../../cib/membership/credentials.js";
import { credentialsOf } from "../../cib/revisions/revision.js";
import { admitNode, isInvited, quorumForSize, undoAdmission } from "../../cluster/joining/admission.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { MembershipEdit } from "../../cluster/quorum/membership-edits.js";
import { votersOf } from "../../cluster/quorum/quorum.js";
import type { Millis } from "../../model/duration.js";
import { getOwn } from "../../model/records.js";
import { type Cause, cause } from "../../model/trace.js";
import { currentMembershipConfig } from "../context/queries.js";
import { findWriteObstacle } from "./commit.js";
import { changeMembershipAutomatically } from "./reconfiguration.js";
import type { StepContext } from "./state.js";
import { setConfigState } from "./writer.js";

const MIN_JOIN_TIMEOUT_MS: Millis = 8000;
/** Longer than the members keep a node out after a short fault of its path (cluster/membership/path-quality.ts). */
const JOIN_TIMEOUT_TOKENS = 15;

/** Proposes the next step of a join, if one is due. Nodes are added one at a time. */
export function maintainAdmissions(context: StepContext): void {
  const { revision } = context.dc.replication;
  const { writing, proposalRetryAt } = context.dc.config;
  const credentials = credentialsOf(revision);
  const { admissions } = credentials;
  if (!admissions || writing || revision.previousMembership) return;
  if (proposalRetryAt > context.now.mono || findWriteObstacle(context)) return;
  const joined = admissions.find((each) => hasJoined(context, each));
  const added = admissions.find(({ quorumBefore }) => quorumBefore);
  if (joined) completeJoin(context, credentials, joined);
  else if (added && !Object.hasOwn(context.state.nodeIds, added.node)) endFailedJoin(context, credentials, added);
  else if (added) undoIfOverdue(context, credentials, added);
  else admissions.some((each) => isWaiting(context, credentials, each) && addNode(context, credentials, each));
}

/**
 * Returns whether the join is complete: the node has been given its vote or, if it was already listed, is a member. A
 * node that was listed before its join has had its vote all along.
 */
function hasJoined(context: StepContext, { node, quorumBefore }: AdmissionRecord): boolean {
  const hasVote = votersOf(currentMembershipConfig(context.state)).includes(node);
  return hasVote && (quorumBefore !== undefined || memberNames(context.dc.view).includes(node));
}

/**
 * Returns whether the invited node's daemon has the key and is waiting to be admitted. A daemon that has a
 * configuration is left over from an earlier membership. The join replaces it.
 */
function isWaiting({ state, now }: StepContext, credentials: Credentials, { node }: AdmissionRecord): boolean {
  const heard = getOwn(state.peers.rejections, node);
  return heard?.by === "self" && heard.hasKey && !heard.isConfigured && isInvited(credentials, node, now.wall);
}

function addNode(context: StepContext, credentials: Credentials, record: AdmissionRecord): boolean {
  const membership = currentMembershipConfig(context.state);
  const admission = admitNode(membership, record);
  if (admission.kind !== "new") return false;
  const next = withAdmission(credentials, { ...record, quorumBefore: membership.quorum });
  return propose(context, cause("join-started", [record.node], `${record.node} is joining`), admission.edits, next);
}

/**
 * Proposes the revision that completes the node's join. From now on, the token no longer yields the key in this node's
 * name, even while its daemon is stopped.
 */
function completeJoin(context: StepContext, credentials: Credentials, { node }: AdmissionRecord): void {
  const tokens = credentials.tokens.map((each) => ({ ...each, pending: each.pending.filter((name) => name !== node) }));
  const next = withoutAdmission({ ...credentials, tokens }, node);
  const set = quorumForSize(currentMembershipConfig(context.state), context.dc.replication.revision.configuration);
  const reason = cause("join-completed", [node], `join completed: ${node}`);
  if (!set || !propose(context, reason, [{ kind: "quorum", set, remove: [] }], next))
    propose(context, reason, [], next);
}

/**
 * Starts the timeout of a join, and undoes the join once it has expired. A node that may be running resources stays
 * listed until it is known to be down, like any lost node.
 */
function undoIfOverdue(context: StepContext, credentials: Credentials, record: AdmissionRecord): void {
  const { state, now } = context;
  const { node } = record;
  const wait = state.config.awaitedJoin;
  if (wait?.node === node && now.mono < wait.until) return;
  if (wait?.node === node) {
    const edits = undoAdmission(currentMembershipConfig(state), record);
    const reason = cause("join-undone", [node], `join undone: ${node} has not become a member`);
    if (propose(context, reason, edits, credentials)) return;
  }
  const timeoutMs = Math.max(MIN_JOIN_TIMEOUT_MS, JOIN_TIMEOUT_TOKENS * state.settings.tokenMs);
  setConfigState(context, { awaitedJoin: { node, until: now.mono + timeoutMs } });
}

/**
 * Proposes a revision without the record of a failed join. The record outlasts the node's removal, so that the removal
 * keeps the references to the node.
 */
function endFailedJoin(context: StepContext, credentials: Credentials, { node }: AdmissionRecord): void {
  propose(context, cause("join-failed", [node], `join failed: ${node}`), [], withoutAdmission(credentials, node));
}

function propose(
  context: StepContext,
  reason: Cause,
  edits: readonly MembershipEdit[],
  credentials: Credentials,
): boolean {
  const isProposed = changeMembershipAutomatically(context, reason, edits, credentials);
  if (isProposed) setConfigState(context, { awaitedJoin: undefined });
  return isProposed;
}
