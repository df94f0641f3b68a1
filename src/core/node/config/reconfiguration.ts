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
import { judgeAlike } from "../../quorum/quorum.js";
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
  turn: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "change-layout" }>,
  credentials?: Credentials,
): Refusal | undefined {
  const before = layoutInForce(turn.state);
  const unfinished =
    turn.dc.revision.layoutBefore && "an earlier change of the nodes or votes is not on every disk yet";
  if (unfinished) return { code: "try-again", message: `${unfinished}: try again` };
  const edited = applyMembershipEdits(before, request.edits);
  if (edited.kind === "refused") return { code: edited.code, message: edited.message };

  const removed = removedNodes(request.edits);
  const unsafe = removalObstacle(turn, removed, request.force);
  if (unsafe) return { code: "unsafe", message: unsafe };
  const { configuration } = turn.dc.revision;
  const members = memberNames(turn.dc.view);
  const layout = adaptMembership(edited.layout, members, false)?.layout ?? edited.layout;
  const to: Client = { node: queued.from, id: queued.id };
  if (deepEqual(before, layout)) return confirmCurrent(turn, to, "it is so already");
  const obstacle =
    changeObstacle(turn, layout, request.force) ??
    validationRefusal(turn, removed.reduce(withoutNode, configuration), sortedKeys(layout.nodes));
  if (obstacle) return obstacle;
  countAsOff(turn, removed);
  begin(turn, {
    requestId: request.attempt?.id,
    author: queued.author,
    comment: request.comment,
    configuration,
    layout,
    credentials: removed.length > 0 ? withRotationRequested(credentialsOf(turn.dc.revision)) : credentials,
    message: [...edited.notes, ...leftNotes(configuration, removed)].join("; "),
    to,
    atOnce: !isQuorate(turn.state),
  });
  return undefined;
}

function removedNodes(edits: readonly MembershipEdit[]): readonly NodeName[] {
  return edits.flatMap((edit) => (edit.kind === "remove-node" ? [edit.node] : []));
}

function removalObstacle(turn: StepContext, removed: readonly NodeName[], force: boolean): string | undefined {
  const { configuration } = turn.dc.revision;
  for (const node of removed) {
    if (isMember(turn, node)) return `${node} is a member of the cluster: stop its daemon first`;
    if (!force && !isOff(turn, node)) {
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
  return ["left", "fenced"].includes(state.table.nodes[node]?.state ?? "");
}

function isMember({ dc }: StepContext, node: NodeName): boolean {
  return memberNames(dc.view).includes(node);
}

/** Whoever removes them by force says that they are. */
function countAsOff(turn: StepContext, nodes: readonly NodeName[]): void {
  const doubtful = nodes.filter((node) => !isOff(turn, node));
  for (const node of doubtful) markFenced(turn, node, turn.state.table.nodes[node]?.incarnation ?? 0);
  if (doubtful.length > 0)
    abortTransition(turn, cause("assumed-off", [doubtful], `${doubtful.join(" ")} counts as off`));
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
function changeObstacle(turn: StepContext, layout: MembershipConfig, force: boolean): Refusal | undefined {
  const obstacle = writeObstacle(turn);
  if (obstacle && (isQuorate(turn.state) || !force)) {
    return { code: "no-quorum", message: `${obstacle}: nodes and votes cannot be changed now` };
  }
  if (obstacle) return doubtOf(turn);
  const before = layoutInForce(turn.state);
  const replaced = replacesWitness(before, layout);
  const verdict = judgeBy(turn, layout, replaced ? before : undefined);
  if (verdict.quorate) return undefined;
  const why = `${verdict.note}${replaced ? ", for no witness has a vote while it changes" : ""}`;
  const message = `the nodes that are here would have no quorum by it (${why}): start the others first`;
  return { code: "unsafe", message };
}

function doubtOf(turn: StepContext): Refusal | undefined {
  const members = memberNames(turn.dc.view);
  const doubtful = sortedKeys(turn.state.nodeIds).filter((node) => !members.includes(node) && !isOff(turn, node));
  if (doubtful.length === 0) return undefined;
  const message = `first confirm that these are off (crm node clearstate NODE): ${doubtful.join(" ")}`;
  return { code: "unsafe", message };
}

/** An administrator knows that whoever was not seen yet is off. */
export function cancelWaitForAll(turn: StepContext, client: Client): Refusal | undefined {
  const { layout, membership } = turn.state;
  if (!layout.quorum.waitForAll) return { code: "already-so", message: "wait_for_all is off" };
  if (membership.allSeen) return { code: "already-so", message: "all nodes were seen already" };
  markAllSeen(turn);
  changeStatus(turn, [], { kind: "answer", to: client, message: "waits for no more nodes" });
  abortTransition(turn, cause("wait-for-all-cancelled", [], "an administrator has cancelled wait_for_all"));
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
  turn: StepContext,
  { requestId, author, comment, configuration, layout, credentials, message, to, atOnce }: Change,
): void {
  const before = layoutInForce(turn.state);
  const waiting = { ...(to ? { to } : {}), message };
  if (atOnce || judgeAlike(before, layout)) {
    const draft = {
      requestId,
      author,
      comment,
      configuration: withoutRemovedNodes(configuration, before, layout),
      layout,
      credentials,
    };
    propose(turn, draft, (revision) => ({ kind: "completed", ...waiting, revision }));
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
  propose(turn, draft, (revision) => ({ kind: "prepared", ...waiting, revision }));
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
  turn: StepContext,
  to: Client | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (error) {
    rest(turn);
    rollBackRevision(turn, to, revision, error);
    return;
  }
  enforce(turn, revision);
  if (hasQuorum(turn)) complete(turn, to, message);
  else setConfigDcState(turn, { halfDone: { message, ...(to ? { to } : {}) } });
}

/** In the name of who began it; unless something else was written in between. */
function complete(turn: StepContext, to: Client | undefined, message: string): void {
  const { author, comment, configuration, layout, layoutBefore } = turn.dc.revision;
  const by = comment.startsWith(PREPARES)
    ? { author, comment: comment.slice(PREPARES.length) }
    : {
        author: "quorated",
        comment: traceCause(turn, cause("complete-joint", [], "completes a change of the nodes or votes")),
      };
  const draft = { ...by, configuration: withoutRemovedNodes(configuration, layoutBefore, layout), layout };
  propose(turn, draft, (revision) => ({ kind: "completed", ...(to ? { to } : {}), message, revision }));
}

/**
 * Whoever was to be removed was started again, out of sight of who removed it. The way back takes two steps, too: the last one of the removal may be on the disk
 * of somebody who is not here.
 */
function keep(turn: StepContext, to: Client | undefined, nodes: readonly NodeName[], layout: MembershipConfig): void {
  const { configuration } = turn.dc.revision;
  const comment = traceCause(
    turn,
    cause("removal-cancelled", [nodes], `does not remove ${nodes.join(" ")}: started again meanwhile`),
  );
  answer(turn, to, { kind: "refused", code: "outcome-unknown", message: `the cluster ${comment}` });
  begin(turn, { author: "quorated", comment, configuration, layout, message: "", atOnce: false });
}

/** The second step; or the only one. */
export function completed(
  turn: StepContext,
  to: Client | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (!error && !turn.dc.revision.layoutBefore && isQuorate(turn.state)) {
    // No first step has told the witness of this change, so it is acknowledged like any other revision.
    commitRevision(turn, to, revision, message, "");
    return;
  }
  if (!error) {
    enforce(turn, revision);
    answer(turn, to, { kind: "done", message });
    return;
  }
  rest(turn);
  if (!turn.dc.revision.layoutBefore) {
    rollBackRevision(turn, to, revision, error);
    return;
  }
  const begun = "not every member could write the last step, and the cluster will try again";
  answer(turn, to, { kind: "refused", code: "outcome-unknown", message: `${begun}: ${error}` });
  rollBackRevision(turn, undefined, revision, error);
}

function rest(turn: StepContext): void {
  setConfigDcState(turn, { layoutRests: turn.now.mono + REST_MS });
}

// --- by itself ------------------------------------------------------------------------------------------------------

/** At a DC whose view is ready, after each step: completes what is half done, else adapts the layout to who is here. */
export function tendLayout(turn: StepContext): void {
  const { writing, layoutRests, revision, view } = turn.dc;
  if (writing || layoutRests > turn.now.mono) return;
  if (revision.layoutBefore) {
    const everywhere = memberNames(view).every((node) => hasOnDisk(turn, node, revision.version));
    if (!everywhere || writeObstacle(turn) || !hasQuorum(turn)) return;
    const back = nodesToRemove(revision).flatMap(([node]) => (isOff(turn, node) ? [] : [node]));
    const { to, message } = turn.dc.halfDone ?? { to: undefined, message: "" };
    setConfigDcState(turn, { halfDone: undefined });
    if (back.length > 0) {
      keep(turn, to, back, revision.layoutBefore);
      return;
    }
    complete(turn, to, message);
    return;
  }
  const layout = layoutInForce(turn.state);
  if (!adapts(layout) || writeObstacle(turn)) return;
  const adaptation = adaptMembership(layout, memberNames(view), turn.now.mono >= windowEnd(turn.dc, layout));
  if (!adaptation || !judgeBy(turn, adaptation.layout).quorate) return;
  const { configuration } = revision;
  const change = {
    author: "quorated",
    comment: traceCause(turn, adaptation.why),
    configuration,
    layout: adaptation.layout,
  };
  begin(turn, { ...change, message: "", atOnce: false });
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
  const times = [dc.layoutRests, window].filter((time) => time > steppedAt);
  return Math.min(Number.POSITIVE_INFINITY, ...times);
}

/**
 * That node is outside of the view, and follows an older layout. Every member tells it, for it hears only those that its
 * own layout knows, and the DC may not be one of them.
 */
export function sendRevisionToNonMember(turn: StepContext, node: NodeName, heartbeat: Heartbeat): void {
  const { layoutSince, settings, outsidersTold, membership } = turn.state;
  if (!layoutSince || compareVersions(heartbeat.revision, layoutSince) >= 0 || !mayTell(turn)) return;
  if (memberNames(actingView(membership)).includes(node)) return;
  const again = (outsidersTold[node] ?? Number.NEGATIVE_INFINITY) + TELL_AGAIN * settings.tokenMs;
  if (again > turn.now.mono) return;
  setConfigState(turn, { outsidersTold: { ...outsidersTold, [node]: turn.now.mono } });
  turn.send([node], { kind: "tell-revision", revision: newestRevision(turn.state) });
}

/** Whether this node is synchronised with its view. Quorum is not required: it may depend on the outsider's vote. */
function mayTell(turn: StepContext): boolean {
  return turn.state.dc ? turn.state.dc.phase === "ready" : quorumWord(turn.state) !== undefined;
}

/**
 * A member of a view with quorum hears of revisions from its DC only, and so does a DC that has others to follow it: it
 * has brought them to one revision. They come out of that view one by one, as the others learn of the new nodes.
 */
export function takeTold(turn: StepContext, revision: Revision): void {
  if (compareVersions(revision.version, newestRevision(turn.state).version) <= 0 || isBound(turn)) return;
  const underWay = Object.values(turn.state.writes).some(
    (write) => write.kind === "told" && compareVersions(write.revision.version, revision.version) >= 0,
  );
  if (!underWay) turn.persist({ kind: "revision", revision }, { kind: "told", revision });
}

function isBound(turn: StepContext): boolean {
  const members = memberNames(actingView(turn.state.membership));
  return isQuorate(turn.state) || (turn.state.dc !== undefined && members.length > 1);
}

export function toldPersisted(turn: StepContext, revision: Revision, error: string | undefined): void {
  takeWritten(turn, revision, error);
  if (turn.state.dc?.phase !== "ready" || memberNames(turn.dc.view).length > 1) return;
  setCommittedRevision(turn, newestRevision(turn.state));
  abortTransition(turn, cause("newer-configuration", [], "a newer configuration"));
}

/** This node is not in the layout: then it goes by the last one that it was in, and has no vote. */
function isRemoved(turn: StepContext, layout: MembershipConfig): boolean {
  if (Object.hasOwn(layout.nodes, turn.self)) return false;
  turn.trace(
    "error",
    "node.removed",
    {},
    `${turn.self} was removed from this cluster: it takes no part in it any longer`,
  );
  return true;
}

/** Applies the membership configuration of the newest revision as soon as it is known. Returns true if it differs. */
export function applyMembershipConfig(turn: StepContext): boolean {
  const revision = newestRevision(turn.state);
  if (revision === turn.state.layoutOf) return false;
  setConfigState(turn, { layoutOf: revision });
  const before = turn.state.layout;
  const layout = layoutToFollow(turn.state);
  if (isRemoved(turn, layout)) return false;
  updateNodeList(turn, before, layout);
  if (deepEqual(before, layout)) return false;
  setConfigState(turn, { layout, nodeIds: nodeIdsByName(layout), layoutSince: revision.version });
  turn.emit({ kind: "layout", layout });
  followLinks(turn);
  return true;
}
