/**
 * A node without a configuration uses the node list that its cluster announces, instead of the one in quorate.yaml. It
 * then joins like any node that has lost its disk.
 *
 * Never: a node that has heard a configured cluster with its name and key starts a second one.
 * Scenarios: test/scenario/first-configuration
 */

import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import { compareVersions } from "../../cib/revisions/revision.js";
import { memberNames } from "../../cluster/membership/view.js";
import { haveSameQuorums } from "../../cluster/quorum/quorum.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { type Announcement, mayAdoptFrom } from "../../protocol/announcement.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { hasConfiguration } from "../context/queries.js";
import { answerAnnouncement } from "../peers/announcements.js";
import { foundCluster, isListening, recordFoundCluster } from "../peers/discovery.js";
import { recordKeyRetirement, trustsKey } from "../peers/retired-key.js";
import { markStorageEmpty } from "../replication/state-recovery.js";
import { clearReplica } from "../replication/status-replica.js";
import { useMembershipConfig } from "./reconfiguration.js";
import type { NodeState, StepContext } from "./state.js";

export function handleAnnouncement(context: StepContext, input: Extract<NodeInput, { kind: "announcement" }>): void {
  const { announcement, link, address, retiredKey } = input;
  if (announcement.from === context.self) return;
  recordKeyRetirement(context, input, context.state.config.keys.ring.current);
  if (context.state.peers.retiredKeyDigest !== undefined && !isRejectionByPeer(context.state, announcement)) return;
  if (retiredKey === undefined && isNewsOfCluster(context.state, announcement)) recogniseCluster(context, announcement);
  answerAnnouncement(context, { node: announcement.from, link, address }, input);
}

/**
 * Returns whether the announcement is a rejection from a listed node. A rejection can only take authority away, so it
 * counts even under a key that is known to be retired.
 */
function isRejectionByPeer({ nodeIds }: NodeState, { from, content }: Announcement): boolean {
  return content.kind === "rejection" && Object.hasOwn(nodeIds, from);
}

/**
 * Returns whether the announcement supersedes what this unconfigured node knows of the cluster. The newest revision
 * wins, because the sender may itself be out of date.
 */
function isNewsOfCluster(state: NodeState, { revision, content }: Announcement): boolean {
  if (hasConfiguration(state) || isEmptyVersion(revision) || content.kind === "removed") return false;
  const known = foundCluster(state);
  if (content.kind === "rejection" && content.node !== state.settings.self) return !known;
  return !known || known.kind === "unconfirmed" || compareVersions(revision, known.revision) > 0;
}

function recogniseCluster(context: StepContext, { from, revision, content }: Announcement): void {
  if (content.kind !== "node-list" || !Object.hasOwn(content.membership.nodes, context.self)) {
    recordFoundCluster(context, { kind: "rejecting", revision });
    return;
  }
  const isSameList = deepEqual(content.membership, context.state.membershipConfig);
  if (!isSameList && !trustsSender(context.state, from)) {
    if (!foundCluster(context.state)) recordFoundCluster(context, { kind: "unconfirmed", from });
    return;
  }
  recordFoundCluster(context, { kind: "accepting", revision });
  if (!isSameList && !isJoining(context.state)) adoptNodeList(context, from, content.membership);
}

function trustsSender(state: NodeState, from: NodeName): boolean {
  if (!trustsKey(state) || !mayAdoptFrom(state.membershipConfig, state.settings.self, from)) return false;
  // A node that lists no peer cannot ask one about its key, so an objection takes longer to arrive.
  return Object.hasOwn(state.nodeIds, from) || !isListening(state);
}

/**
 * Returns whether this node is in, or is forming, a view with a configured node. Such a view brings the whole revision.
 */
function isJoining({ membership: { view, attempt, acting }, peers }: NodeState): boolean {
  const members = memberNames("view" in attempt ? attempt.view : acting ? view : undefined);
  return members.some((node) => peers.peerInfo[node]?.isConfigured);
}

function adoptNodeList(context: StepContext, from: NodeName, membership: MembershipConfig): void {
  const nodes = sortedKeys(membership.nodes);
  const text = `${from} belongs to an existing cluster: using its node list (${nodes.join(" ")}) instead of quorate.yaml`;
  context.trace("info", "node.cluster-found", { from, nodes }, text);
  // Whatever this node has concluded from a quorum of the file's nodes is void.
  if (!haveSameQuorums(context.state.membershipConfig, membership)) markStorageEmpty(context);
  context.driveMembership({ kind: "start-over" });
  clearReplica(context);
  context.setInitialMembership(membership);
  useMembershipConfig(context, membership);
  context.driveMembership({ kind: "nodes", nodeIds: context.state.nodeIds });
}
