/**
 * The layout changes at run time: nodes are added and removed, votes and quorum options set; by an administrator, or by the
 * DC itself (core/quorum/adaptation.ts).
 *
 * Never: two disjoint views are quorate because one knows the new layout and the other does not.
 * How, with A the old layout and B the new one: first a revision `B, before A` is written, by which a view needs the quorum
 * of both; when every member has it on disk, one with B alone. Why that is enough (it is the joint consensus of Raft):
 * - The view that writes is quorate by A, and by B, else the change is refused. So after the first step every set that is
 *   quorate by A has a member with `B, before A`; a view follows the newest revision of its members: from then on no view
 *   is quorate by A alone.
 * - Meanwhile views go by A, or by A and B: all of them need A, and two sets that are quorate by A share a member.
 * - B alone is written only then. From there on views go by A and B, or by B: all of them need B.
 * If the DC dies in between, or a member could not write the second step, whoever is DC of a quorate view finds the
 * change half done and completes it, as soon as all its members have the first step on disk. If the first step was not
 * written everywhere it is taken back: views by A and views by A and B cannot harm each other.
 * A witness is a voter, too: if the view is quorate by A only with its votes, B alone is not written before the witness has
 * on its disk that it lends no more by A (core/witness).
 * Who is removed is off when that begins, and belongs to the cluster until B alone is written: where nobody has heard of the change it may be started
 * again meanwhile. Then it stays, by two steps as well, and gets nothing to run before the first of them is on every disk (quorum/uncommitted-members.ts).
 * One change at a time. What changes no quorum (an address, a node that has no vote yet) takes one step.
 *
 * A node that was away may know too few nodes to come in: it does not listen to one that was added meanwhile, so the two do
 * not hear each other. A DC that hears it from outside of its view tells it its newest revision.
 */

import type { Configuration } from "../../cib/configuration.js";
import { type Credentials, withRotationRequested } from "../../cib/credentials.js";
import { nodeReferences, sharedDevicesForNode, withoutNode } from "../../cib/editing/node-references.js";
import { type MembershipConfig, nodeIdsByName } from "../../cib/membership-config.js";
import { compareVersions, credentialsOf, type Revision } from "../../cib/revision.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import { actingView } from "../../membership/membership.js";
import { memberNames } from "../../membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { cause, traceCause } from "../../model/trace.js";
import type { Client, QueuedRequest, Request } from "../../protocol/client-api.js";
import { adaptMembership } from "../../quorum/adaptation.js";
import { applyMembershipEdits, type MembershipEdit } from "../../quorum/membership-edits.js";
import { haveSameQuorums } from "../../quorum/quorum.js";
import {
  isQuorate,
  layoutInForce,
  layoutToFollow,
  newestRevision,
  nodesToRemove,
  quorumWord,
} from "../context/queries.js";
import { answer } from "../context/reply.js";
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { abortTransition } from "../controller/abort.js";
import { markFenced } from "../fencer/dispatch.js";
import { followLinks } from "../peers/links.js";
import { markAllSeen } from "../peers/membership.js";
import { hasQuorum, judgeBy } from "../quorum/quorum-status.js";
import { replacesWitness } from "../quorum/witness-client.js";
import { changeStatus } from "../replication/broadcast.js";
import { hasOnDisk } from "../replication/history-sync.js";
import { setCommittedRevision, takeWritten } from "../replication/revision-store.js";
import { updateNodeList } from "../replication/status-replica.js";
import {
  commitRevision,
  confirmCurrent,
  enforce,
  propose,
  rollBackRevision,
  validationRefusal,
  writeObstacle,
} from "./commit.js";
import { setConfigDcState, setConfigState } from "./writer.js";

/** After a member could not write a step. */
const REST_MS = 10_000;
/** Tokens between two times that an outsider is told. */
const TELL_AGAIN = 2;
const PREPARES = "prepares: ";

// --- asked for ------------------------------------------------------------------------------------------------------

/** `credentials` are written in the same revision. A removal requests a key rotation, to revoke the node's access. */
export function changeLayout(
  context: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "change-membership" }>,
  credentials?: Credentials,
): Refusal | undefined {
  const before = layoutInForce(context.state);
  const unfinished =
    context.dc.revision.layoutBefore && "an earlier change of the nodes or votes is not on every disk yet";
  if (unfinished) return { code: "try-again", message: `${unfinished}: try again` };
  const edited = applyMembershipEdits(before, request.edits);
  if (edited.kind === "refused") return { code: edited.code, message: edited.message };

  const removed = removedNodes(request.edits);
  const unsafe = removalObstacle(context, removed, request.force);
  if (unsafe) return { code: "unsafe", message: unsafe };
  const { configuration } = context.dc.revision;
  const members = memberNames(context.dc.view);
  const layout = adaptMembership(edited.config, members, false)?.config ?? edited.config;
  const to: Client = { node: queued.from, id: queued.id };
  if (deepEqual(before, layout)) return confirmCurrent(context, to, "it is so already");
  const obstacle =
    changeObstacle(context, layout, request.force) ??
    validationRefusal(context, removed.reduce(withoutNode, configuration), sortedKeys(layout.nodes));
  if (obstacle) return obstacle;
  countAsOff(context, removed);
  begin(context, {
    requestId: request.attempt?.id,
    author: queued.author,
    comment: request.comment,
    configuration,
    layout,
    credentials: removed.length > 0 ? withRotationRequested(credentialsOf(context.dc.revision)) : credentials,
    message: [...edited.notes, ...leftNotes(configuration, removed)].join("; "),
    to,
    atOnce: !isQuorate(context.state),
  });
  return undefined;
}

function removedNodes(edits: readonly MembershipEdit[]): readonly NodeName[] {
  return edits.flatMap((edit) => (edit.kind === "remove-node" ? [edit.node] : []));
}

function removalObstacle(context: StepContext, removed: readonly NodeName[], force: boolean): string | undefined {
  const { configuration } = context.dc.revision;
  for (const node of removed) {
    if (isMember(context, node)) return `${node} is a member of the cluster: stop its daemon first`;
    if (!force && !isOff(context, node)) {
      return `it is not known whether ${node} is off: fence it, or confirm that it is off (crm node clearstate ${node}); or force it`;
    }
    const mentions = nodeReferences(configuration, node);
    if (!force && mentions.length > 0) {
      return `the configuration names ${node}: ${mentions.join(", ")}; delete these first, or force it to drop them, too`;
    }
  }
  return undefined;
}

function isOff({ state }: StepContext, node: NodeName): boolean {
  return ["left", "fenced"].includes(state.status.nodes[node]?.state ?? "");
}

function isMember({ dc }: StepContext, node: NodeName): boolean {
  return memberNames(dc.view).includes(node);
}

/** Whoever removes them by force says that they are. */
function countAsOff(context: StepContext, nodes: readonly NodeName[]): void {
  const doubtful = nodes.filter((node) => !isOff(context, node));
  for (const node of doubtful) markFenced(context, node, context.state.status.nodes[node]?.incarnation ?? 0);
  if (doubtful.length > 0)
    abortTransition(context, cause("assumed-off", [doubtful], `${doubtful.join(" ")} counts as off`));
}

function leftNotes(configuration: Configuration, removed: readonly NodeName[]): readonly string[] {
  return removed.flatMap((node) => {
    const dropped = nodeReferences(configuration, node);
    const left = sharedDevicesForNode(configuration, node);
    return [
      ...(dropped.length > 0 ? [`dropped: ${dropped.join(", ")}`] : []),
      ...(left.length > 0 ? [`removed ${node} from the fence devices: ${left.join(", ")}`] : []),
    ];
  });
}

/**
 * A part without quorum may change the layout only when an administrator has confirmed that every other node is off, and
 * forces it: how a cluster goes on that has lost most of its nodes for good.
 */
function changeObstacle(context: StepContext, layout: MembershipConfig, force: boolean): Refusal | undefined {
  const obstacle = writeObstacle(context);
  if (obstacle && (isQuorate(context.state) || !force)) {
    return { code: "no-quorum", message: `${obstacle}: nodes and votes cannot be changed now` };
  }
  if (obstacle) return doubtOf(context);
  const before = layoutInForce(context.state);
  const replaced = replacesWitness(before, layout);
  const verdict = judgeBy(context, layout, replaced ? before : undefined);
  if (verdict.quorate) return undefined;
  const why = `${verdict.note}${replaced ? ", for no witness has a vote while it changes" : ""}`;
  const message = `the nodes that are here would have no quorum by it (${why}): start the others first`;
  return { code: "unsafe", message };
}

function doubtOf(context: StepContext): Refusal | undefined {
  const members = memberNames(context.dc.view);
  const doubtful = sortedKeys(context.state.nodeIds).filter((node) => !members.includes(node) && !isOff(context, node));
  if (doubtful.length === 0) return undefined;
  const message = `first confirm that these are off (crm node clearstate NODE): ${doubtful.join(" ")}`;
  return { code: "unsafe", message };
}

/** An administrator knows that whoever was not seen yet is off. */
export function cancelWaitForAll(context: StepContext, client: Client): Refusal | undefined {
  const { membershipConfig, membership } = context.state;
  if (!membershipConfig.quorum.waitForAll) return { code: "already-exists", message: "wait_for_all is off" };
  if (membership.allSeen) return { code: "already-exists", message: "all nodes were seen already" };
  markAllSeen(context);
  changeStatus(context, [], { kind: "answer", to: client, message: "waits for no more nodes" });
  abortTransition(context, cause("wait-for-all-cancelled", [], "an administrator has cancelled wait_for_all"));
  return undefined;
}

// --- the two steps --------------------------------------------------------------------------------------------------

interface Change {
  readonly requestId?: string | undefined;
  readonly author: string;
  readonly comment: string;
  readonly configuration: Configuration;
  readonly layout: MembershipConfig;
  readonly credentials?: Credentials | undefined;
  /** For the client that waits for it; a DC that adapts the layout has none. */
  readonly message: string;
  readonly to?: Client;
  /** In one step, on an administrator's word that nobody else is up. */
  readonly atOnce: boolean;
}

function begin(
  context: StepContext,
  { requestId, author, comment, configuration, layout, credentials, message, to, atOnce }: Change,
): void {
  const before = layoutInForce(context.state);
  const waiting = { ...(to ? { to } : {}), message };
  if (atOnce || haveSameQuorums(before, layout)) {
    const draft = {
      requestId,
      author,
      comment,
      configuration: withoutRemovedNodes(configuration, before, layout),
      layout,
      credentials,
    };
    propose(context, draft, (revision) => ({ kind: "completed", ...waiting, revision }));
    return;
  }
  const draft = {
    requestId,
    author,
    comment: PREPARES + comment,
    configuration,
    layout,
    layoutBefore: before,
    credentials,
  };
  propose(context, draft, (revision) => ({ kind: "prepared", ...waiting, revision }));
}

/** For the last step of a change. Until then a node may come back, and then it must still be possible to fence it. */
function withoutRemovedNodes(
  configuration: Configuration,
  before: MembershipConfig | undefined,
  after: MembershipConfig | undefined,
): Configuration {
  return sortedKeys(before?.nodes ?? {})
    .filter((node) => !after?.nodes[node])
    .reduce(withoutNode, configuration);
}

/** The first step is on every disk, or one member could not write it. */
export function prepared(
  context: StepContext,
  to: Client | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (error) {
    rest(context);
    rollBackRevision(context, to, revision, error);
    return;
  }
  enforce(context, revision);
  if (hasQuorum(context)) complete(context, to, message);
  else setConfigDcState(context, { pendingReconfiguration: { message, ...(to ? { to } : {}) } });
}

/** In the name of who began it; unless something else was written in between. */
function complete(context: StepContext, to: Client | undefined, message: string): void {
  const { author, comment, configuration, layout, layoutBefore } = context.dc.revision;
  const by = comment.startsWith(PREPARES)
    ? { author, comment: comment.slice(PREPARES.length) }
    : {
        author: "quorated",
        comment: traceCause(context, cause("complete-joint", [], "completes a change of the nodes or votes")),
      };
  const draft = { ...by, configuration: withoutRemovedNodes(configuration, layoutBefore, layout), layout };
  propose(context, draft, (revision) => ({ kind: "completed", ...(to ? { to } : {}), message, revision }));
}

/**
 * Whoever was to be removed was started again, out of sight of who removed it. The way back takes two steps, too: the last one of the removal may be on the disk
 * of somebody who is not here.
 */
function keep(
  context: StepContext,
  to: Client | undefined,
  nodes: readonly NodeName[],
  layout: MembershipConfig,
): void {
  const { configuration } = context.dc.revision;
  const comment = traceCause(
    context,
    cause("removal-cancelled", [nodes], `does not remove ${nodes.join(" ")}: started again meanwhile`),
  );
  answer(context, to, { kind: "refused", code: "outcome-unknown", message: `the cluster ${comment}` });
  begin(context, { author: "quorated", comment, configuration, layout, message: "", atOnce: false });
}

/** The second step; or the only one. */
export function completed(
  context: StepContext,
  to: Client | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (!error && !context.dc.revision.layoutBefore && isQuorate(context.state)) {
    // No first step has told the witness of this change, so it is acknowledged like any other revision.
    commitRevision(context, to, revision, message, "");
    return;
  }
  if (!error) {
    enforce(context, revision);
    answer(context, to, { kind: "done", message });
    return;
  }
  rest(context);
  if (!context.dc.revision.layoutBefore) {
    rollBackRevision(context, to, revision, error);
    return;
  }
  const begun = "not every member could write the last step, and the cluster will try again";
  answer(context, to, { kind: "refused", code: "outcome-unknown", message: `${begun}: ${error}` });
  rollBackRevision(context, undefined, revision, error);
}

function rest(context: StepContext): void {
  setConfigDcState(context, { proposalRetryAt: context.now.mono + REST_MS });
}

// --- by itself ------------------------------------------------------------------------------------------------------

/** At a DC whose view is ready, after each step: completes what is half done, else adapts the layout to who is here. */
export function tendLayout(context: StepContext): void {
  const { writing, proposalRetryAt, revision, view } = context.dc;
  if (writing || proposalRetryAt > context.now.mono) return;
  if (revision.layoutBefore) {
    const everywhere = memberNames(view).every((node) => hasOnDisk(context, node, revision.version));
    if (!everywhere || writeObstacle(context) || !hasQuorum(context)) return;
    const back = nodesToRemove(revision).flatMap(([node]) => (isOff(context, node) ? [] : [node]));
    const { to, message } = context.dc.pendingReconfiguration ?? { to: undefined, message: "" };
    setConfigDcState(context, { pendingReconfiguration: undefined });
    if (back.length > 0) {
      keep(context, to, back, revision.layoutBefore);
      return;
    }
    complete(context, to, message);
    return;
  }
  const layout = layoutInForce(context.state);
  if (!adapts(layout) || writeObstacle(context)) return;
  const adaptation = adaptMembership(layout, memberNames(view), context.now.mono >= windowEnd(context.dc, layout));
  if (!adaptation || !judgeBy(context, adaptation.config).quorate) return;
  const { configuration } = revision;
  const change = {
    author: "quorated",
    comment: traceCause(context, adaptation.cause),
    configuration,
    layout: adaptation.config,
  };
  begin(context, { ...change, message: "", atOnce: false });
}

function adapts({ quorum, standing }: MembershipConfig): boolean {
  return quorum.lastManStanding || quorum.autoTieBreaker?.kind === "nodes" || standing !== undefined;
}

function windowEnd({ installedAt }: DcState, layout: MembershipConfig): number {
  return installedAt + layout.quorum.lastManStandingWindowMs;
}

/** Monotonic time at which the layout is looked at again; asked after a step. */
export function layoutDeadline(dc: DcState, layout: MembershipConfig, steppedAt: number): number {
  const window = layout.quorum.lastManStanding ? windowEnd(dc, layout) : 0;
  const times = [dc.proposalRetryAt, window].filter((time) => time > steppedAt);
  return Math.min(Number.POSITIVE_INFINITY, ...times);
}

/**
 * That node is outside of the view, and follows an older layout. Every member tells it, for it hears only those that its
 * own layout knows, and the DC may not be one of them.
 */
export function sendRevisionToNonMember(context: StepContext, node: NodeName, heartbeat: Heartbeat): void {
  const { membershipConfigSince, settings, revisionSentAt, membership } = context.state;
  if (!membershipConfigSince || compareVersions(heartbeat.revision, membershipConfigSince) >= 0 || !mayTell(context))
    return;
  if (memberNames(actingView(membership)).includes(node)) return;
  const again = (revisionSentAt[node] ?? Number.NEGATIVE_INFINITY) + TELL_AGAIN * settings.tokenMs;
  if (again > context.now.mono) return;
  setConfigState(context, { revisionSentAt: { ...revisionSentAt, [node]: context.now.mono } });
  context.send([node], { kind: "notify-revision", revision: newestRevision(context.state) });
}

/** Whether this node is synchronised with its view. Quorum is not required: it may depend on the outsider's vote. */
function mayTell(context: StepContext): boolean {
  return context.state.dc ? context.state.dc.phase === "ready" : quorumWord(context.state) !== undefined;
}

/**
 * A member of a view with quorum hears of revisions from its DC only, and so does a DC that has others to follow it: it
 * has brought them to one revision. They come out of that view one by one, as the others learn of the new nodes.
 */
export function takeTold(context: StepContext, revision: Revision): void {
  if (compareVersions(revision.version, newestRevision(context.state).version) <= 0 || isBound(context)) return;
  const underWay = Object.values(context.state.writes).some(
    (write) => write.kind === "told" && compareVersions(write.revision.version, revision.version) >= 0,
  );
  if (!underWay) context.persist({ kind: "revision", revision }, { kind: "told", revision });
}

function isBound(context: StepContext): boolean {
  const members = memberNames(actingView(context.state.membership));
  return isQuorate(context.state) || (context.state.dc !== undefined && members.length > 1);
}

export function toldPersisted(context: StepContext, revision: Revision, error: string | undefined): void {
  takeWritten(context, revision, error);
  if (context.state.dc?.phase !== "ready" || memberNames(context.dc.view).length > 1) return;
  setCommittedRevision(context, newestRevision(context.state));
  abortTransition(context, cause("newer-configuration", [], "a newer configuration"));
}

/** This node is not in the layout: then it goes by the last one that it was in, and has no vote. */
function isRemoved(context: StepContext, layout: MembershipConfig): boolean {
  if (Object.hasOwn(layout.nodes, context.self)) return false;
  context.trace(
    "error",
    "node.removed",
    {},
    `${context.self} was removed from this cluster: it takes no part in it any longer`,
  );
  return true;
}

/** Applies the membership configuration of the newest revision as soon as it is known. Returns true if it differs. */
export function applyMembershipConfig(context: StepContext): boolean {
  const revision = newestRevision(context.state);
  if (revision === context.state.examinedRevision) return false;
  setConfigState(context, { examinedRevision: revision });
  const before = context.state.membershipConfig;
  const layout = layoutToFollow(context.state);
  if (isRemoved(context, layout)) return false;
  updateNodeList(context, before, layout);
  if (deepEqual(before, layout)) return false;
  setConfigState(context, {
    membershipConfig: layout,
    nodeIds: nodeIdsByName(layout),
    membershipConfigSince: revision.version,
  });
  context.emit({ kind: "membership-config", layout });
  followLinks(context);
  return true;
}
