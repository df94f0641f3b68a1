/**
 * Withholds the vote of a node that has lost its durable state, until it has been resynchronised.
 *
 * Example: of the nodes A to E, the partition ABC acknowledges revision 10.1. That is safe because every later quorum
 * contains A, B or C. Then C loses its disk, and A and B are cut off. CDE is a majority, but none of the three has
 * 10.1. They would build on an older configuration, and either their changes or 10.1 would be lost.
 *
 * Never: a partition is quorate through the vote of a node that may have acknowledged a revision and lost it.
 *
 * The rules, based on the `StorageHealth` that each member reports:
 * - A node's vote counts while its storage is intact.
 * - If all nodes are in the view, all votes count. Every acknowledged revision is on one of their disks, unless its
 *   last copy is gone.
 * - If every member's storage is empty, all votes count, because this is a new cluster, unless the DC has heard an
 *   existing one. (It could also be a majority in which every node has lost its disk, and that is cut off from the rest.
 *   An empty node cannot detect that, so the guarantee does not cover it.)
 * - No vote counts if the DC has no configuration, and has heard a cluster that it cannot join.
 * - In a view that is quorate under these rules, a member that has stored the newest revision has everything that it
 *   could have acknowledged, because the view intersects every earlier quorum. The member marks its storage as intact
 *   on disk, and only then does its vote count.
 *
 * A new disk cannot be told from a wiped one, so a node added to an existing cluster also has no vote until it has been
 * in a quorate view.
 *
 * Limitation: a node cannot detect that its whole state directory, with valid checksums, was restored from a backup. It
 * then votes with stale state. Delete the state directory of a single node instead of restoring it. Peers could see
 * that its epoch has gone back, but that would not help: a view with such a peer already has what the node lost.
 */

import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import { memberNames } from "../../cluster/membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { MemberReport, MessageOf } from "../../protocol/peer-messages.js";
import type { WritePurpose } from "../context/state.js";
import { foundCluster, isOutsideCluster } from "../peers/discovery.js";
import { acknowledge, replicate } from "./broadcast.js";
import { hasOnDisk, isInBackoff, startBackoff } from "./history-sync.js";
import { markStoreIntact } from "./member-stores.js";
import type { NodeState, StepContext } from "./state.js";
import { setReplicationState } from "./writer.js";

/**
 * Returns the members whose votes do not count under the given configuration. Requires the join reports of all members.
 */
export function nonVotingMembers(context: StepContext, config: MembershipConfig): readonly NodeName[] {
  const { memberStores } = context.dc.replication;
  const { view } = context.dc;
  const found = foundCluster(context.state);
  if (isOutsideCluster(context.state)) return memberNames(view);
  const members = memberNames(view).filter((node) => memberStores[node]?.health !== "intact");
  if (members.length === 0) return members;
  const allNodesPresent = sortedKeys(config.nodes).every((node) => memberStores[node]);
  const allEmpty = memberNames(view).every((node) => memberStores[node]?.health === "empty");
  return allNodesPresent || (allEmpty && !found) ? [] : members;
}

/** Logs a member's storage damage on the DC too, where an administrator is most likely to look. */
export function logMemberDamage(context: StepContext, from: NodeName, { damage }: MemberReport): void {
  if (from === context.self) return;
  for (const text of damage)
    context.trace("warn", "node.peer-storage-damaged", { node: from, damage: text }, `${from}: ${text}`);
}

/** Tells non-voting members that have stored the current revision to mark their storage intact. Requires quorum. */
export function restoreVotes(context: StepContext): void {
  const { phase } = context.dc;
  const { revision, memberStores, pendingBroadcasts } = context.dc.replication;
  if (phase !== "ready") return;
  const nodes = memberNames(context.dc.view).filter((node) => {
    const needsRecovery = memberStores[node]?.health !== "intact" && !isInBackoff(context, node);
    return needsRecovery && (isEmptyVersion(revision.version) || hasOnDisk(context, node, revision.version));
  });
  if (nodes.length === 0 || Object.values(pendingBroadcasts).some(({ then }) => then.kind === "recovered")) return;
  replicate(context, nodes, { kind: "recovered" }, { kind: "recovered", to: nodes });
}

/** Counts the votes of `nodes` again. After an `error`, they are all retried following a backoff. */
export function onRecoveryAcknowledged(context: StepContext, nodes: readonly NodeName[], error: string): void {
  for (const node of nodes) {
    if (error) startBackoff(context, node);
    else markStoreIntact(context, node);
  }
}

export function persistRecovery(context: StepContext, { view, number }: MessageOf<"recovered">): void {
  context.persist({ kind: "recovered" }, { kind: "recovered", view, number });
}

/** Takes back the recovery of a node that has taken itself for part of a new cluster. */
export function markStorageEmpty(context: StepContext): void {
  if (context.state.replication.storageHealth === "damaged") return;
  setReplicationState(context, { storageHealth: "empty" });
  context.persist({ kind: "unsynchronised" }, { kind: "unsynchronised" });
}

function markStorageRecovered(context: StepContext): void {
  if (context.state.replication.storageHealth === "damaged")
    context.trace("info", "node.storage-recovered", {}, "state directory recovered from the other nodes");
  setReplicationState(context, { storageHealth: "intact", storageDamage: [] });
}

export function onRecoveryPersisted(
  context: StepContext,
  purpose: Extract<WritePurpose, { kind: "recovered" }>,
  error: string | undefined,
): void {
  if (error === undefined) markStorageRecovered(context);
  acknowledge(context, purpose, error ?? "");
}

/** Returns whether this node is the DC, and `restoreVotes` has yet to repair the state directory of a member. */
export function hasDamagedStore({ dc }: NodeState): boolean {
  return (
    dc !== undefined && memberNames(dc.view).some((node) => dc.replication.memberStores[node]?.health !== "intact")
  );
}
