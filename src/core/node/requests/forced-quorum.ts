/**
 * Gives quorum to a partition whose administrator has confirmed that all other nodes are off.
 * docs/internals/safety.md has the argument.
 *
 * One revision lists those nodes and begins a new generation. Each node leaves the list when it returns, through an
 * ordinary membership change (cluster/quorum/adaptation.ts). The force ends with the members' boots (peers/forced-boots.ts).
 */

import { isEmptyVersion } from "../../cib/revisions/history.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import { withForcedQuorum } from "../../cluster/quorum/adaptation.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn, pick } from "../../model/records.js";
import type { Refusal } from "../../model/refusal.js";
import { shellLine } from "../../model/shell.js";
import type { QueuedRequest, RequestOf } from "../../protocol/client-api.js";
import { proposeRevision } from "../config/commit.js";
import { currentMembershipConfig, effectiveMembershipConfig, isQuorate, nodesToRemove } from "../context/queries.js";
import { highestGeneration } from "../peers/generations.js";
import { requestClient } from "./common.js";
import { recordConfirmedOff } from "./fencing.js";
import type { StepContext } from "./state.js";

export function forceQuorum(
  context: StepContext,
  queued: QueuedRequest,
  request: RequestOf<"force-quorum">,
): Refusal | undefined {
  const { state, dc, now } = context;
  const members = memberNames(dc.view);
  const missing = sortedKeys(state.nodeIds).filter((node) => !members.includes(node));
  const obstacle = findObstacle(context, missing, request.nodes);
  if (obstacle) return { code: "unsafe", message: `cannot force quorum: ${obstacle}` };

  for (const node of missing) recordConfirmedOff(context, node, queued.author, { kind: "nothing" });
  const current = dc.replication.revision;
  // An unfinished removal is cancelled, because its node may be a survivor. Any other unfinished change is completed.
  const beforeRemoval = nodesToRemove(current).length > 0 ? current.previousMembership : undefined;
  const draft = {
    ...pick(current, "configuration", "pending"),
    requestId: request.attempt?.id,
    author: queued.author,
    comment: request.comment,
    membership: withForcedQuorum(beforeRemoval ?? currentMembershipConfig(state), members),
    // The time orders two partitions that were forced in turn, and know nothing of each other.
    generation: Math.max(highestGeneration(state) + 1, Math.round(now.wall)),
  };
  const message = [
    `quorum is forced without ${missing.join(", ")}; the votes return to normal as the nodes rejoin`,
    `it ends when ${members.join(" and ")} ${members.length > 1 ? "have all" : "has"} rebooted`,
    `to make it last, remove the nodes that will not return: ${shellLine(["crm", "cluster", "remove", ...missing])}`,
  ].join("; ");
  proposeRevision(context, draft, (revision) => ({
    kind: "quorum-forced",
    to: requestClient(queued),
    revision,
    message,
  }));
  return undefined;
}

function findObstacle(
  context: StepContext,
  missing: readonly NodeName[],
  confirmed: readonly NodeName[],
): string | undefined {
  if (isQuorate(context.state))
    return "this partition has quorum; to confirm that a lost node is off, run `crm node clearstate NODE`";
  if (missing.length === 0) return "all nodes are online; check expected_votes with `crm cluster quorum`";
  if (isEmptyVersion(context.dc.replication.revision.version))
    return "this partition has no configuration, and would erase that of the other nodes; start one of them";
  if (!Object.hasOwn(effectiveMembershipConfig(context.state).nodes, context.self))
    return `${context.self} was removed from the cluster`;
  const unconfirmed = missing.find((node) => !confirmed.includes(node));
  if (unconfirmed) return `${unconfirmed} is missing too; check that it is off, and run the command again`;
  for (const node of missing) {
    const observer = findObserver(context, node);
    if (observer) return `${node} is running, because ${observer} hears it; repair the network, or power ${node} off`;
  }
  return undefined;
}

/** Returns a member, or the witness, that has a recent sign of life from the node. Unusable heartbeats count too. */
function findObserver({ state, dc, self, now }: StepContext, node: NodeName): string | undefined {
  const { membership, peers, quorum, settings } = state;
  // The holder of a retired key can announce itself under any name.
  const hasAnnounced = getOwn(peers.rejections, node)?.hasKey;
  if (silenceMs(membership, node, now.mono) < settings.tokenMs || peers.hints[node] || hasAnnounced) return self;
  if (quorum.witness.lastVerdict?.otherNodes?.includes(node)) return "the witness";
  return memberNames(dc.view).find((member) => membership.peers[member]?.reachable.some((peer) => peer.node === node));
}
