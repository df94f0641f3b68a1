/**
 * Amnesia: a node whose disk has lost what it promised and acknowledged must not vote as if it had not.
 *
 * Why: of A B C D E the part A B C acknowledges revision 10.1, since any later quorum has one of these three in it. Then C
 * loses its disk, and A and B are cut off. C D E are three of five; but none of them has 10.1. They would write on from an
 * older configuration, all of it acknowledged, and lose it when A and B come back: or never know of 10.1. C is in the
 * quorum by number only: it is there to remember, and it does not.
 *
 * In: what each member says its disk is worth (`Memory`), the members, the nodes of the layout.   Out: whose votes count;
 * who is given its memory back.
 * Never: a part is quorate by the vote of a node that could have acknowledged something and does not have it.
 *
 * - A node's vote counts while its memory is whole.
 * - If all nodes are in the view, all votes count: whatever was acknowledged is on the disk of one of them, unless the last
 *   disk that had it is gone.
 * - If every member is blank, all votes count: that is a new cluster on its first day. (It could be one in which the only
 *   members with a disk are absent, and the others have lost theirs or never had one. That they are more than half of all
 *   is one accident more than the promise covers: a blank node cannot know that it was not always so.)
 * - In a view that is quorate by these rules, a member that has the newest revision on its disk has all that it ever could
 *   have acknowledged: any such view has a member in common with the one that acknowledged it. Its memory is whole again,
 *   and that is on its disk before its vote counts.
 *
 * So a node that is new in a cluster with a past lends no vote before it was in a quorate view once. It is the same thing:
 * nobody can tell a new disk from a lost one.
 * What no node can know of itself is a disk that was put back whole from a backup, its checksums and all. Such a node
 * remembers wrongly and votes; whoever does that to one node should remove its state directory instead. (Kept in mind for
 * the same reason: peers that heard it before see that its epoch has gone back, but they are not who needs to be told:
 * with one of them the view has what the node forgot.)
 */
import { isEmptyVersion } from "../../cib/history.js";
import type { MembershipConfig } from "../../cib/membership-config.js";
import { memberNames } from "../../membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { MemberReport, PeerMessage } from "../../protocol/peer-messages.js";
import type { WritePurpose } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { acknowledge, replicate } from "./broadcast.js";
import { hasOnDisk, isResting, rest } from "./history-sync.js";
import { markStoreIntact } from "./member-stores.js";
import { setReplicationState } from "./writer.js";

/** The members whose votes do not count by that layout, in a view whose members have all reported. */
export function nonVotingMembers(context: StepContext, layout: MembershipConfig): readonly NodeName[] {
  const { memberStores, view } = context.dc;
  const members = memberNames(view).filter((node) => memberStores[node]?.health !== "intact");
  if (members.length === 0) return members;
  const allHere = sortedKeys(layout.nodes).every((node) => memberStores[node]);
  const allBlank = memberNames(view).every((node) => memberStores[node]?.health === "empty");
  return allHere || allBlank ? [] : members;
}

/** What a member found damaged at its start is said by its DC, too: there it is read. */
export function noteDamage(context: StepContext, from: NodeName, { damage }: MemberReport): void {
  if (from === context.self) return;
  for (const text of damage)
    context.trace("warn", "node.peer-storage-damaged", { node: from, damage: text }, `${from}: ${text}`);
}

/** In a quorate view: to those who have all of it again, one after another as their disks get it. */
export function restoreVotes(context: StepContext): void {
  const { phase, revision, memberStores, pendingBroadcasts } = context.dc;
  if (phase !== "ready") return;
  const nodes = memberNames(context.dc.view).filter((node) => {
    const forgot = memberStores[node]?.health !== "intact" && !isResting(context, node);
    return forgot && (isEmptyVersion(revision.version) || hasOnDisk(context, node, revision.version));
  });
  if (nodes.length === 0 || Object.values(pendingBroadcasts).some(({ then }) => then.kind === "recovered")) return;
  replicate(context, nodes, { kind: "recovered" }, { kind: "recovered", to: nodes });
}

/** They have written it; one that could not (`error`) is asked again later. */
export function gaveBackMemory(context: StepContext, nodes: readonly NodeName[], error: string): void {
  for (const node of nodes) {
    if (error) rest(context, node);
    else markStoreIntact(context, node);
  }
}

export function takeRecovered(
  context: StepContext,
  { view, number }: Extract<PeerMessage, { kind: "recovered" }>,
): void {
  context.persist({ kind: "recovered" }, { kind: "recovered", view, number });
}

/** It is on disk. */
function recovered(context: StepContext): void {
  if (context.state.storageHealth === "damaged")
    context.trace("info", "node.storage-recovered", {}, "has got back all that its disk had lost");
  setReplicationState(context, { storageHealth: "intact", storageDamage: [] });
}

export function recoveryPersisted(
  context: StepContext,
  purpose: Extract<WritePurpose, { kind: "recovered" }>,
  error: string | undefined,
): void {
  if (error === undefined) recovered(context);
  acknowledge(context, purpose, error ?? "");
}
