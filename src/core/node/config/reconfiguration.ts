/**
 * Changes the membership configuration (nodes, votes, quorum options) at run time, for an administrator or
 * automatically (core/cluster/quorum/adaptation.ts).
 *
 * Never: two disjoint views are quorate because only one of them knows the new configuration.
 *
 * The protocol is Raft's joint consensus. To go from configuration A to B, the DC first writes a joint revision A+B,
 * under which a view needs a quorum of both. Once every member has that on disk, the DC writes the final revision, B
 * alone. This is safe because:
 * - The change is refused unless the writing view is quorate under both A and B. After the first write, every quorum of
 *   A therefore has a member with A+B. A view uses the newest revision among its members, so no later view uses A
 *   alone.
 * - Until then, views use A or A+B. Both need a quorum of A, and any two quorums of A intersect.
 * - B is written only after that point. From then on, views use A+B or B. Both need a quorum of B.
 *
 * If the DC fails between the writes, or a member cannot write the final revision, the DC of any quorate view completes
 * the change as soon as all its members have the joint revision on disk. A joint revision that some member could not
 * write is rolled back, which is safe because A and A+B both need a quorum of A.
 *
 * The witness is a voter too. If the view is quorate under A only with the witness's votes, B is not written until the
 * witness has stored that it grants no more votes under A (core/cluster/witness).
 *
 * A node must be down when its removal begins, and belongs to the cluster until B is written. It can be restarted
 * meanwhile in a partition that does not know of the change. The removal is then cancelled, again in two steps, and the
 * node runs no resources until the first step is on every disk (quorum/uncommitted-members.ts).
 *
 * Only one change is in progress at a time. A change that cannot affect quorum (an address, a new node without a vote)
 * takes a single revision.
 *
 * A node that was offline ignores nodes that were added meanwhile, and so may be unable to join. Members that receive
 * its heartbeats therefore send it their newest revision.
 */

import type { Configuration } from "../../cib/configuration.js";
import { nodeReferences, sharedDevicesForNode, withoutNode } from "../../cib/editing/node-references.js";
import { pendingRepairs, withRepairs } from "../../cib/membership/address-repair.js";
import {
  type Credentials,
  withAdmission,
  withRemovals,
  withRotationRequested,
} from "../../cib/membership/credentials.js";
import { type MembershipConfig, nodeIdsByName } from "../../cib/membership/membership-config.js";
import { findRevision } from "../../cib/revisions/history.js";
import {
  CLUSTER_AUTHOR,
  compareVersions,
  credentialsOf,
  originOf,
  type Revision,
} from "../../cib/revisions/revision.js";
import { isDown } from "../../cib/status.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames } from "../../cluster/membership/view.js";
import { adaptMembership } from "../../cluster/quorum/adaptation.js";
import { applyMembershipEdits, type MembershipEdit } from "../../cluster/quorum/membership-edits.js";
import { validateMembership } from "../../cluster/quorum/membership-validation.js";
import { haveSameQuorums } from "../../cluster/quorum/quorum.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { Refusal } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import { type Cause, cause, traceCause } from "../../model/trace.js";
import type { QueuedRequest, RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import {
  currentMembershipConfig,
  currentQuorum,
  effectiveMembershipConfig,
  isQuorate,
  newestRevision,
  nodesToRemove,
} from "../context/queries.js";
import { replyToClient } from "../context/reply.js";
import { abortTransition } from "../controller/abort.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { markFenced } from "../fencer/dispatch.js";
import { watchdogConfigError } from "../fencer/watchdog.js";
import { journalRefusal } from "../journal/dc-events.js";
import { forgetMissedViews, restartMemberClaims } from "../leases/membership-lease.js";
import { findFeatureObstacle } from "../peers/compatibility.js";
import { isForcedByOwnView } from "../peers/forced-boots.js";
import { reconfigureLinks } from "../peers/links.js";
import { markAllSeen } from "../peers/membership.js";
import { evaluateViewQuorum, hasQuorum } from "../quorum/quorum-status.js";
import { replacesWitness } from "../quorum/witness-client.js";
import { changeStatus } from "../replication/broadcast.js";
import { hasOnDisk } from "../replication/history-sync.js";
import { recordRevisionWrite, setCommittedRevision } from "../replication/revision-store.js";
import { updateNodeList } from "../replication/status-replica.js";
import { checkNewTickets } from "../tickets/requests.js";
import {
  activateRevision,
  commitRevision,
  confirmCurrentRevision,
  findWriteObstacle,
  proposeRevision,
  rollBackRevision,
  validateRevision,
} from "./commit.js";
import { findAddressObstacle, nodesMissingAddressChange, startPreflight, takeFinishedPreflight } from "./preflight.js";
import type { DcState, MembershipChange, StepContext } from "./state.js";
import { setConfigDcState, setConfigState, setSharedState } from "./writer.js";

/** Backoff after a member failed to write a revision. */
const RETRY_BACKOFF_MS = 10_000;
/** Minimum interval between two revisions sent to the same non-member, in token timeouts. */
const RESEND_INTERVAL_TOKENS = 2;
const JOINT_COMMENT_PREFIX = "prepares: ";

// --- Administrator requests ---

/** Returns the configuration that the edits lead to and their side effects, or why they cannot be made now. */
export function planMembershipChange(
  context: StepContext,
  edits: readonly MembershipEdit[],
  force: boolean,
): { readonly target: MembershipConfig; readonly notes: readonly string[] } | Refusal {
  const oldConfig = currentMembershipConfig(context.state);
  const unfinished =
    context.dc.replication.revision.previousMembership && "an earlier change of nodes or votes is still in progress";
  if (unfinished) return { code: "try-again", message: `${unfinished}: try again` };
  const edited = applyMembershipEdits(oldConfig, edits);
  if (edited.kind === "refused") return { code: edited.code, message: edited.message };

  const removed = removedNodes(edits);
  const removalObstacle = findRemovalObstacle(context, removed, force);
  if (removalObstacle) return { code: "unsafe", message: removalObstacle };
  const { configuration } = context.dc.replication.revision;
  const members = memberNames(context.dc.view);
  const target = adaptMembership(edited.config, members, false)?.config ?? edited.config;
  const plan = { target, notes: edited.notes };
  if (deepEqual(oldConfig, target)) return plan;
  const featureObstacle = findFeatureObstacle(context, { membership: target });
  if (featureObstacle) return { code: "invalid", message: featureObstacle };
  const watchdogError = watchdogConfigError(context, configuration, context.state.timing.maxMs, target.quorum.twoNode);
  if (watchdogError)
    return { code: "invalid", message: `${watchdogError}; to use two_node, first set stonith-watchdog-timeout=0` };
  const obstacle =
    checkQuorumForChange(context, target, force) ??
    validateRevision(context, removed.reduce(withoutNode, configuration), target) ??
    checkNewTickets(context, target) ??
    findAddressObstacle(context, target, force);
  return obstacle ?? plan;
}

/**
 * Returns the edits that add a node to a two_node cluster. A third node turns two_node off, so the pair cannot fail
 * over until that node votes.
 */
function additionsToPair({ state }: StepContext, edits: readonly MembershipEdit[]) {
  return currentMembershipConfig(state).quorum.twoNode ? edits.filter((edit) => edit.kind === "add-node") : [];
}

function findAdditionObstacle(
  context: StepContext,
  { edits, force }: RequestOf<"change-membership">,
): Refusal | undefined {
  const { rejections } = context.state.peers;
  const silent = additionsToPair(context, edits).find(({ node }) => !getOwn(rejections, node)?.hasKey);
  if (force || !silent) return undefined;
  const remedy = "first start it with the current key file and a quorate.yaml that lists all nodes, or use crm --force";
  const message = `${context.self} does not hear ${silent.node}, and the pair could not fail over until it is online: ${remedy}`;
  return { code: "unsafe", message };
}

/**
 * Returns the credentials after a membership change, or undefined if they stay the same. A removal is recorded, and
 * requests a key rotation to revoke the node's access. An addition to a pair is recorded as a join unless it is forced,
 * so that the DC undoes it if the node does not become a member (admissions.ts).
 */
function credentialsAfter(
  context: StepContext,
  { edits, force }: RequestOf<"change-membership">,
): Credentials | undefined {
  const credentials = credentialsOf(context.dc.replication.revision);
  const removed = removedNodes(edits);
  if (removed.length > 0) return withRotationRequested(withRemovals(credentials, removed, context.now.wall));
  const [added] = additionsToPair(context, edits);
  if (force || !added) return undefined;
  const quorumBefore = currentMembershipConfig(context.state).quorum;
  return withAdmission(credentials, { node: added.node, addresses: added.addresses, quorumBefore });
}

export function changeMembership(
  context: StepContext,
  queued: QueuedRequest,
  request: RequestOf<"change-membership">,
): Refusal | undefined {
  const plan = planMembershipChange(context, request.edits, request.force);
  if ("code" in plan) return plan;
  const obstacle = findAdditionObstacle(context, request);
  if (obstacle) return obstacle;
  const { target, notes } = plan;
  const client: RequestOrigin = { node: queued.from, id: queued.id };
  if (deepEqual(currentMembershipConfig(context.state), target))
    return confirmCurrentRevision(context, client, "no change needed");
  const { configuration } = context.dc.replication.revision;
  const removed = removedNodes(request.edits);
  assumeDown(context, removed);
  const repairNotes = nodesMissingAddressChange(context, target).map(
    (node) => `if ${node} cannot rejoin, update its quorate.yaml and run \`quorated --repair-addresses\` there`,
  );
  const change: MembershipChange = {
    requestId: request.attempt?.id,
    author: queued.author,
    comment: request.comment,
    configuration,
    target,
    credentials: credentialsAfter(context, request),
    message: [...notes, ...describeDroppedReferences(configuration, removed), ...repairNotes].join("; "),
    to: client,
    skipJoint: !isQuorate(context.state),
  };
  if (!startPreflight(context, change, request.force)) beginChange(context, change);
  return undefined;
}

/** Writes or refuses the change that the members have tested. Returns true if a test has ended. */
export function completePreflight(context: StepContext): boolean {
  const finished = takeFinishedPreflight(context);
  if (!finished) return false;
  const { change, problem } = finished;
  const refusal: Refusal | undefined = problem
    ? { code: "unsafe", message: `the change was not made: ${problem}` }
    : checkQuorumForChange(context, change.target, change.skipJoint);
  if (!refusal) {
    beginChange(context, change);
    return true;
  }
  context.trace("warn", "config.preflight-failed", {}, `membership change by ${change.author}: ${refusal.message}`);
  const { command } = context.dc.journal;
  if (command) journalRefusal(context, command, refusal);
  if (!change.to) delayNextProposal(context);
  replyToClient(context, change.to, { kind: "refused", ...refusal });
  return true;
}

function removedNodes(edits: readonly MembershipEdit[]): readonly NodeName[] {
  return edits.flatMap((edit) => (edit.kind === "remove-node" ? [edit.node] : []));
}

function findRemovalObstacle(context: StepContext, removed: readonly NodeName[], force: boolean): string | undefined {
  const { configuration } = context.dc.replication.revision;
  for (const node of removed) {
    if (isMember(context, node)) return `${node} is a member of the cluster: stop its daemon first`;
    if (!force && !isKnownDown(context, node) && !isCoveredByLeases(context, node))
      return `${node} may still be running resources: fence it (crm node fence ${shellQuote(node)}), confirm that it is down (crm node clearstate ${shellQuote(node)}), or use crm --force`;
    const references = nodeReferences(configuration, node);
    if (!force && references.length > 0 && !isJoining(context, node))
      return `${node} is still referenced by ${references.join(", ")}: delete these first, or use crm --force to remove them too`;
  }
  return undefined;
}

/**
 * Returns whether the node was added by a join that is not complete. The constraints and fence devices that were
 * prepared for such a node outlast a failed join, for the next attempt.
 */
function isJoining({ dc }: StepContext, node: NodeName): boolean {
  return (
    dc.replication.revision.credentials?.admissions?.some((each) => each.node === node && each.quorumBefore) ?? false
  );
}

function isKnownDown({ state }: StepContext, node: NodeName): boolean {
  return isDown(state.status.nodes[node]);
}

/** Returns whether an absent node can run nothing that needs fencing, and its leases have expired. */
function isCoveredByLeases(context: StepContext, node: NodeName): boolean {
  const input = currentSchedulerInput(context);
  const view = tryView(input);
  if (!view?.settings.runsWithoutDevice || input.leases !== "over") return false;
  return view.nodes.some(({ name, unclean, active }) => name === node && unclean === undefined && !active);
}

function isMember({ dc }: StepContext, node: NodeName): boolean {
  return memberNames(dc.view).includes(node);
}

/**
 * Marks the nodes as fenced, unless they are known to be down. A forced removal is the administrator's confirmation
 * that the nodes are down.
 */
function assumeDown(context: StepContext, nodes: readonly NodeName[]): void {
  const unconfirmed = nodes.filter((node) => !isKnownDown(context, node));
  for (const node of unconfirmed) markFenced(context, node, context.state.status.nodes[node]?.incarnation ?? 0);
  if (unconfirmed.length > 0)
    abortTransition(
      context,
      cause("assumed-off", [unconfirmed], `${unconfirmed.join(" ")} assumed down after a forced removal`),
    );
}

function describeDroppedReferences(configuration: Configuration, removed: readonly NodeName[]): readonly string[] {
  return removed.flatMap((node) => {
    const dropped = nodeReferences(configuration, node);
    const sharedDevices = sharedDevicesForNode(configuration, node);
    return [
      ...(dropped.length > 0 ? [`dropped: ${dropped.join(", ")}`] : []),
      ...(sharedDevices.length > 0 ? [`removed ${node} from the fence devices: ${sharedDevices.join(", ")}`] : []),
    ];
  });
}

/**
 * Returns why this view may not switch to the given configuration, or undefined.
 *
 * A view without quorum may do so only if the change is forced and no node is missing. This repairs options under which
 * even all nodes have no quorum. For missing nodes, see requests/forced-quorum.ts.
 */
function checkQuorumForChange(context: StepContext, target: MembershipConfig, force: boolean): Refusal | undefined {
  const obstacle = findWriteObstacle(context);
  const isAnyMissing = sortedKeys(context.state.nodeIds).some((node) => !isMember(context, node));
  if (obstacle && force && !isAnyMissing && !isQuorate(context.state)) return undefined;
  if (obstacle) return { code: "no-quorum", message: `cannot change nodes or votes: ${obstacle}` };
  const oldConfig = currentMembershipConfig(context.state);
  const isWitnessReplaced = replacesWitness(oldConfig, target);
  const result = evaluateViewQuorum(context, target, isWitnessReplaced ? oldConfig : undefined);
  if (result.quorate) return undefined;
  const reason = `${result.note}${isWitnessReplaced ? "; the witness has no votes while it is being replaced" : ""}`;
  const members = memberNames(context.dc.view);
  const isAnyOffline = sortedKeys(target.nodes).some((node) => !members.includes(node));
  const remedy = isAnyOffline ? "start the other nodes first" : "add a node first, or change the votes";
  const message = `the online nodes would have no quorum after this change (${reason}): ${remedy}`;
  return { code: "unsafe", message };
}

/** Ends wait_for_all: the administrator confirms that the nodes not seen yet are down. */
export function cancelWaitForAll(context: StepContext, client: RequestOrigin): Refusal | undefined {
  const { membershipConfig, membership } = context.state;
  if (!membershipConfig.quorum.waitForAll) return { code: "already-exists", message: "wait_for_all is off" };
  if (membership.allSeen) return { code: "already-exists", message: "all nodes have already been seen" };
  markAllSeen(context);
  changeStatus(context, [], { kind: "reply", to: client, message: "no longer waiting for all nodes" });
  abortTransition(context, cause("wait-for-all-cancelled", [], "wait_for_all cancelled by an administrator"));
  return undefined;
}

// --- Joint consensus ---

function beginChange(
  context: StepContext,
  { requestId, author, comment, configuration, target, credentials, message, to: client, skipJoint }: MembershipChange,
): void {
  const oldConfig = currentMembershipConfig(context.state);
  const reply = { ...(client ? { to: client } : {}), message };
  if (skipJoint || haveSameQuorums(oldConfig, target)) {
    const draft = {
      requestId,
      author,
      comment,
      configuration: withoutRemovedNodes(context, configuration, oldConfig, target),
      membership: target,
      credentials,
    };
    proposeRevision(context, draft, (revision) => ({ kind: "final-written", ...reply, revision }));
    return;
  }
  const draft = {
    requestId,
    author,
    comment: JOINT_COMMENT_PREFIX + comment,
    configuration,
    membership: target,
    previousMembership: oldConfig,
    credentials,
  };
  proposeRevision(context, draft, (revision) => ({ kind: "joint-written", ...reply, revision }));
}

/**
 * Drops references to removed nodes. Only for the final revision: until then such a node may return and need fencing.
 */
function withoutRemovedNodes(
  context: StepContext,
  configuration: Configuration,
  oldConfig: MembershipConfig | undefined,
  newConfig: MembershipConfig | undefined,
): Configuration {
  return sortedKeys(oldConfig?.nodes ?? {})
    .filter((node) => !newConfig?.nodes[node] && !isJoining(context, node))
    .reduce(withoutNode, configuration);
}

/** Continues after the joint revision was written by every member, or rolls it back if one reported an `error`. */
export function onJointRevisionWritten(
  context: StepContext,
  client: RequestOrigin | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (error) {
    delayNextProposal(context);
    rollBackRevision(context, client, revision, error);
    return;
  }
  activateRevision(context, revision);
  if (hasQuorum(context)) proposeFinalRevision(context, client, message);
  else setConfigDcState(context, { pendingReconfiguration: { message, ...(client ? { to: client } : {}) } });
}

/**
 * Proposes the final revision, with the author and comment of the joint one unless another revision came in between.
 */
function proposeFinalRevision(context: StepContext, client: RequestOrigin | undefined, message: string): void {
  const { author, comment, configuration, membership, previousMembership } = context.dc.replication.revision;
  const attribution = beginsChange(context, context.dc.replication.revision)
    ? { author, comment: comment.replace(JOINT_COMMENT_PREFIX, "") }
    : {
        author: CLUSTER_AUTHOR,
        comment: traceCause(context, cause("complete-joint", [], "complete a change of nodes or votes")),
      };
  const draft = {
    ...attribution,
    configuration: withoutRemovedNodes(context, configuration, previousMembership, membership),
    membership,
  };
  proposeRevision(context, draft, (revision) => ({
    kind: "final-written",
    ...(client ? { to: client } : {}),
    message,
    revision,
  }));
}

/**
 * Returns whether a joint revision is the one that proposed its change, and not a later one that inherited or restored
 * it.
 */
function beginsChange(context: StepContext, revision: Revision): boolean {
  if (revision.revertsParent) return false;
  const parent = revision.parent && findRevision(context.state.revisions, revision.parent);
  return !deepEqual(parent?.previousMembership, revision.previousMembership);
}

/**
 * Cancels the removal of nodes that were restarted meanwhile. The way back also needs joint consensus, because an
 * absent node may have the final revision of the removal on disk.
 */
function cancelRemoval(
  context: StepContext,
  client: RequestOrigin | undefined,
  nodes: readonly NodeName[],
  target: MembershipConfig,
): void {
  const { configuration } = context.dc.replication.revision;
  const comment = traceCause(
    context,
    cause("removal-cancelled", [nodes], `removal of ${nodes.join(" ")} cancelled: restarted during the removal`),
  );
  replyToClient(context, client, { kind: "refused", code: "outcome-unknown", message: comment });
  beginChange(context, { author: CLUSTER_AUTHOR, comment, configuration, target, message: "", skipJoint: false });
}

/** Continues after the final revision of a joint change, or a change that needs only one revision, was written. */
export function onFinalRevisionWritten(
  context: StepContext,
  client: RequestOrigin | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (!error && !context.dc.replication.revision.previousMembership && isQuorate(context.state)) {
    // The witness has seen no joint revision for this change, so it must acknowledge this one like any other.
    commitRevision(context, client, revision, message, "");
    return;
  }
  if (!error) {
    activateRevision(context, revision);
    replyToClient(context, client, { kind: "done", message });
    return;
  }
  delayNextProposal(context);
  if (!context.dc.replication.revision.previousMembership) {
    rollBackRevision(context, client, revision, error);
    return;
  }
  const explanation = "not every member could write the final revision of the change; the cluster will retry";
  replyToClient(context, client, { kind: "refused", code: "outcome-unknown", message: `${explanation}: ${error}` });
  rollBackRevision(context, undefined, revision, error);
}

function delayNextProposal(context: StepContext): void {
  setConfigDcState(context, { proposalRetryAt: context.now.mono + RETRY_BACKOFF_MS });
}

// --- Automatic changes ---

/**
 * Completes an unfinished joint change, or else adapts the votes to the current members. Runs on the DC after each step
 * once the view is ready.
 */
export function maintainMembershipConfig(context: StepContext): void {
  const { writing, proposalRetryAt } = context.dc.config;
  const { revision } = context.dc.replication;
  const { view } = context.dc;
  if (writing || proposalRetryAt > context.now.mono) return;
  if (revision.previousMembership) {
    const isOnAllDisks = memberNames(view).every((node) => hasOnDisk(context, node, revision.version));
    if (!isOnAllDisks || findWriteObstacle(context) || !hasQuorum(context)) return;
    // A quorum of the new configuration alone may have no member that knows of an absent node's lease.
    if (context.state.status.leases?.expired === false) return;
    const restarted = nodesToRemove(revision).flatMap(([node]) => (isKnownDown(context, node) ? [] : [node]));
    const { to: client, message } = context.dc.config.pendingReconfiguration ?? { to: undefined, message: "" };
    setConfigDcState(context, { pendingReconfiguration: undefined });
    if (restarted.length > 0) {
      cancelRemoval(context, client, restarted, revision.previousMembership);
      return;
    }
    proposeFinalRevision(context, client, message);
    return;
  }
  if (commitAddressRepairs(context)) return;
  const current = currentMembershipConfig(context.state);
  if (!adaptsAutomatically(current) || findWriteObstacle(context)) return;
  const adaptation = adaptMembership(
    current,
    memberNames(view),
    context.now.mono >= lastManStandingWindowEnd(context.dc, current),
  );
  if (!adaptation || !evaluateViewQuorum(context, adaptation.config).quorate) return;
  const { configuration } = revision;
  const change = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, adaptation.cause),
    configuration,
    target: adaptation.config,
  };
  beginChange(context, { ...change, message: "", skipJoint: false });
}

/** Begins a change that has no client, with `credentials` in the same revision. Returns false if it is not possible now. */
export function changeMembershipAutomatically(
  context: StepContext,
  reason: Cause,
  edits: readonly MembershipEdit[],
  credentials: Credentials,
): boolean {
  const plan = planMembershipChange(context, edits, false);
  if ("code" in plan) return false;
  assumeDown(context, removedNodes(edits));
  const { configuration } = context.dc.replication.revision;
  const change = { author: CLUSTER_AUTHOR, comment: traceCause(context, reason), configuration, target: plan.target };
  beginChange(context, { ...change, credentials, message: "", skipJoint: false });
  return true;
}

/** Makes this node's offline repair permanent, for the nodes that have joined. Returns true if it started a change. */
function commitAddressRepairs(context: StepContext): boolean {
  const { settings, revisions } = context.state;
  const repairs = pendingRepairs(settings.addressRepair, revisions).filter(({ node }) => isMember(context, node));
  if (repairs.length === 0 || findWriteObstacle(context)) return false;
  const target = withRepairs(currentMembershipConfig(context.state), repairs);
  if (validateMembership(target).length > 0) return false;
  const nodes = repairs.map(({ node }) => node);
  const comment = traceCause(context, cause("address-repair", [nodes], `repaired addresses of ${nodes.join(" ")}`));
  const { configuration } = context.dc.replication.revision;
  const change = { author: CLUSTER_AUTHOR, comment, configuration, target, message: "", skipJoint: false };
  return startPreflight(context, change, false);
}

function adaptsAutomatically({ quorum, adjustments }: MembershipConfig): boolean {
  return quorum.lastManStanding || quorum.autoTieBreaker?.kind === "nodes" || adjustments !== undefined;
}

function lastManStandingWindowEnd({ installedAt }: DcState, config: MembershipConfig): number {
  return installedAt + config.quorum.lastManStandingWindowMs;
}

/**
 * Returns the monotonic time at which a backoff, preflight or last_man_standing_window ends, or Infinity if none is
 * pending.
 */
export function reconfigurationDeadline(dc: DcState, config: MembershipConfig, steppedAt: number): number {
  const windowEnd = config.quorum.lastManStanding ? lastManStandingWindowEnd(dc, config) : 0;
  const times = [dc.config.proposalRetryAt, windowEnd, dc.config.preflight?.until ?? 0].filter(
    (time) => time > steppedAt,
  );
  return Math.min(Number.POSITIVE_INFINITY, ...times);
}

/**
 * Sends the newest revision to a non-member whose heartbeat shows an outdated membership configuration. Every member
 * does this, because the non-member accepts messages only from nodes that it knows, and may not know the DC.
 */
export function sendRevisionToNonMember(context: StepContext, node: NodeName, heartbeat: Heartbeat): void {
  const { membershipConfigSince, revisionSentAt } = context.state.config;
  const { settings, membership } = context.state;
  if (
    !membershipConfigSince ||
    compareVersions(heartbeat.revision, membershipConfigSince) >= 0 ||
    !isSynchronised(context)
  )
    return;
  if (memberNames(actingView(membership)).includes(node)) return;
  const resendAt = (revisionSentAt[node] ?? Number.NEGATIVE_INFINITY) + RESEND_INTERVAL_TOKENS * settings.tokenMs;
  if (resendAt > context.now.mono) return;
  setConfigState(context, { revisionSentAt: { ...revisionSentAt, [node]: context.now.mono } });
  context.send([node], { kind: "notify-revision", revision: newestRevision(context.state) });
}

/**
 * Returns whether this node is synchronised with its view. Quorum is not required: it may depend on the non-member's
 * vote.
 */
function isSynchronised(context: StepContext): boolean {
  return context.state.dc ? context.state.dc.phase === "ready" : currentQuorum(context.state) !== undefined;
}

/**
 * Stores a newer revision received through `sendRevisionToNonMember`.
 *
 * A member of a quorate view accepts revisions only from its DC, and a DC with other members keeps the revision to
 * which it has synchronised them. Such nodes ignore the message, and leave their view one by one as the other members
 * learn of the new nodes.
 */
export function handleRevisionNotice(context: StepContext, revision: Revision): void {
  if (compareVersions(revision.version, newestRevision(context.state).version) <= 0 || isBoundToView(context)) return;
  const isInFlight = Object.values(context.state.writes).some(
    (write) => write.kind === "notice" && compareVersions(write.revision.version, revision.version) >= 0,
  );
  if (!isInFlight) context.persist({ kind: "revision", revision }, { kind: "notice", revision });
}

function isBoundToView(context: StepContext): boolean {
  const members = memberNames(actingView(context.state.membership));
  // A newer revision would hide this node's own changes, which the next join must merge.
  if (originOf(newestRevision(context.state)) === "alone") return true;
  return isQuorate(context.state) || (context.state.dc !== undefined && members.length > 1);
}

export function onNoticedRevisionPersisted(context: StepContext, revision: Revision, error: string | undefined): void {
  recordRevisionWrite(context, revision, error);
  if (context.state.dc?.phase !== "ready" || memberNames(context.dc.view).length > 1) return;
  setCommittedRevision(context, newestRevision(context.state));
  abortTransition(context, cause("newer-configuration", [], "received a newer configuration"));
}

/** Logs an error if this node was removed. It then keeps the last configuration that listed it, and has no vote. */
function isUnlisted(context: StepContext, config: MembershipConfig): boolean {
  if (Object.hasOwn(config.nodes, context.self)) return false;
  context.trace("error", "node.removed", {}, `${context.self} was removed from the cluster and can no longer join it`);
  return true;
}

/** Applies the membership configuration of the newest revision as soon as it is known. Returns true if it differs. */
export function applyMembershipConfig(context: StepContext): boolean {
  const revision = newestRevision(context.state);
  if (revision === context.state.config.examinedRevision) return false;
  if (context.state.config.examinedRevision?.previousMembership) restartMemberClaims(context);
  if (isForcedByOwnView(context.state, revision)) forgetMissedViews(context);
  setConfigState(context, { examinedRevision: revision });
  const oldConfig = context.state.membershipConfig;
  const config = effectiveMembershipConfig(context.state);
  if (isUnlisted(context, config)) return false;
  updateNodeList(context, oldConfig, config);
  if (deepEqual(oldConfig, config)) return false;
  setConfigState(context, { membershipConfigSince: revision.version });
  useMembershipConfig(context, config);
  return true;
}

export function useMembershipConfig(context: StepContext, config: MembershipConfig): void {
  setSharedState(context, { membershipConfig: config, nodeIds: nodeIdsByName(config) });
  context.emit({ kind: "membership-config", membership: config });
  reconfigureLinks(context);
}
