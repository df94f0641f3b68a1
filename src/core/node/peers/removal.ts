/**
 * How a node learns that it was removed while it was absent. docs/internals/joining.md has the argument.
 *
 * The node stores a removal notice. While it has one, it exchanges no heartbeats or messages, has no quorum, and runs
 * nothing. The sender may be out of date, or may have been removed itself, so a newer node list can refute its notice.
 */

import { removalTime } from "../../cib/membership/credentials.js";
import { compareVersions, credentialsOf, generationOf } from "../../cib/revisions/revision.js";
import { actingView } from "../../cluster/membership/membership.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { Announcement, RemovalNotice } from "../../protocol/announcement.js";
import { currentMembershipConfig, hasConfiguration, newestRevision } from "../context/queries.js";
import type { AnnouncedList, NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Returns whether this node has been told that it was removed from the cluster. */
export function isRemoved(state: NodeState): boolean {
  return state.peers.removalNotice !== undefined;
}

/** Stores the notice of a rejection that was sealed with this node's key, unless this node knows better. */
export function considerRemovalNotice(context: StepContext, notice: RemovalNotice, removedAt: number): void {
  const { state, self } = context;
  if (isRemoved(state) || !hasConfiguration(state) || !Object.hasOwn(state.nodeIds, notice.from)) return;
  if (isListedAgain(state, removedAt) || isRefuted(state, notice)) return;
  const text = `${notice.from} reports that ${self} was removed from the cluster: stopping all resources`;
  context.trace("error", "node.removed", { by: notice.from }, text);
  setRemovalNotice(context, notice);
}

/** Records a node list that was sealed with this node's key, and drops a notice that it refutes. */
export function recordAnnouncedList(context: StepContext, { from, revision, content }: Announcement): void {
  const { announcedLists, removalNotice } = context.state.peers;
  if (content.kind !== "node-list" || !Object.hasOwn(context.state.nodeIds, from)) return;
  const list = { revision, nodes: sortedKeys(content.membership.nodes) };
  if (deepEqual(list, getOwn(announcedLists, from))) return;
  setPeersState(context, { announcedLists: { ...announcedLists, [from]: list } });
  if (!removalNotice || !isRefuted(context.state, removalNotice)) return;
  context.trace("info", "node.listed-again", { by: from }, `${from} lists ${context.self} as a node: rejoining`);
  setRemovalNotice(context, undefined);
}

/**
 * Returns whether this node's own revision lists it in spite of that removal, which was cancelled or followed by a
 * join.
 */
function isListedAgain(state: NodeState, removedAt: number): boolean {
  const { self } = state.settings;
  const known = removalTime(credentialsOf(newestRevision(state)), self);
  return known !== undefined && known >= removedAt && Object.hasOwn(currentMembershipConfig(state).nodes, self);
}

function isRefuted(state: NodeState, notice: RemovalNotice): boolean {
  return Object.entries(state.peers.announcedLists).some(([from, list]) => refutes(state, from, list, notice));
}

function refutes(state: NodeState, from: NodeName, { revision, nodes }: AnnouncedList, notice: RemovalNotice): boolean {
  if (!nodes.includes(state.settings.self)) return false;
  const isSenderRemoved = !nodes.includes(notice.from) && compareVersions(revision, newestRevision(state).version) > 0;
  // A fellow survivor of forced quorum has a higher version without knowing of the removal.
  const isComparable = from === notice.from || generationOf(revision) === generationOf(notice.revision);
  return isSenderRemoved || (isComparable && compareVersions(revision, notice.revision) >= 0);
}

/** Ends the view, so that nothing that was decided before the change is carried out. */
function setRemovalNotice(context: StepContext, notice: RemovalNotice | undefined): void {
  setPeersState(context, { removalNotice: notice });
  context.persist({ kind: "removal-notice", notice }, { kind: "removal-notice" });
  const view = actingView(context.state.membership);
  // Starting over takes a token timeout. A node that is alone can stop its resources at once.
  if (notice && view?.members.length === 1) context.driveMembership({ kind: "outranked", epoch: view.id.epoch });
  else context.driveMembership({ kind: "start-over" });
}
