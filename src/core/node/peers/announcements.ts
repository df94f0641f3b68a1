/**
 * Announces the node list to the listed nodes that are absent, and tells other senders why they are not accepted.
 *
 * Never: a retired key reveals the node list, or a rejection changes a node's configuration. Announcements can be
 * replayed.
 */

import { type ClusterKey, removalTime } from "../../cib/membership/credentials.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import { compareVersions, credentialsOf } from "../../cib/revisions/revision.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { canonicalAddress } from "../../model/ip-address.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { Announcement, Endpoint, RejectionReason, SealedAnnouncement } from "../../protocol/announcement.js";
import { hasConfiguration, newestRevision } from "../context/queries.js";
import { recordAnnouncedGeneration } from "./generations.js";
import { considerRemovalNotice, isRemoved, recordAnnouncedList } from "./removal.js";
import type { NodeState, Rejection, StepContext } from "./state.js";
import { setPeersState, setPeersStateUntracked } from "./writer.js";

/** Independent of the token timeout, which a reinstalled node does not know. Default heartbeats fall in this range. */
const MIN_INTERVAL_MS: Millis = 140;
export const MAX_INTERVAL_MS: Millis = 250;
const REJECTION_LIFETIME_MS: Millis = 3000;
/** A holder of a retired key can invent any number of names. */
const MAX_UNTRUSTED_REJECTIONS = 16;
/** Besides the cluster's first key, which configuration management is most likely to have. */
const ANNOUNCED_RETIRED_KEYS = 3;

export function announceIfDue(context: StepContext): void {
  const { state, now } = context;
  if (now.mono < state.peers.announcedAt + MIN_INTERVAL_MS) return;
  const to = recipients(state, now.mono);
  if (to.length === 0) return;
  setPeersStateUntracked(context, { announcedAt: now.mono });
  if (isRemoved(state)) {
    send(context, to, { kind: "removed" });
    return;
  }
  send(context, to, { kind: "node-list", membership: state.membershipConfig });
  // A node whose file lists only itself sends nothing, so it cannot be answered.
  const retired = newestRevision(state).credentials?.keys?.retired ?? [];
  for (const key of new Set([...retired.slice(0, 1), ...retired.slice(-ANNOUNCED_RETIRED_KEYS)]))
    for (const each of to) send(context, [each], { kind: "rejection", node: each.node, reason: "retired-key" }, key);
}

/** Returns the monotonic time by which the next announcement is due, or Infinity if no node needs one. */
export function announcementDeadline(state: NodeState, now: number): number {
  return recipients(state, now).length > 0 ? state.peers.announcedAt + MAX_INTERVAL_MS : Number.POSITIVE_INFINITY;
}

/** Returns the absent nodes, and the unlisted ones that reject this node, so that their status shows it too. */
function recipients(state: NodeState, now: number): readonly Endpoint[] {
  const { membership, membershipConfig, peers } = state;
  if (membership.left) return [];
  const absent = membership.roster.others.filter((node) => !isPresent(state, node, now));
  return [
    ...absent.flatMap((node) =>
      (membershipConfig.nodes[node]?.addresses ?? []).map((address, link) => ({ node, link, address })),
    ),
    ...Object.values(peers.rejections).flatMap(({ by, peer }) =>
      by === "peer" && !isListed(state, peer.node) ? peer : [],
    ),
  ];
}

function isPresent({ membership, settings }: NodeState, node: NodeName, now: number): boolean {
  const isMember = membership.view?.members.some((member) => member.node === node) ?? false;
  return isMember && silenceMs(membership, node, now) < settings.tokenMs / 2;
}

function isListed({ nodeIds }: NodeState, node: NodeName): boolean {
  return Object.hasOwn(nodeIds, node);
}

function send(
  context: StepContext,
  to: readonly Endpoint[],
  content: Announcement["content"],
  retiredKey?: ClusterKey,
): void {
  const announcement = { from: context.self, revision: newestRevision(context.state).version, content };
  context.emitUntracked({ kind: "announce", to, announcement, retiredKey });
}

/** Records a rejection by either side, and answers a node list whose sender this node does not accept. */
export function answerAnnouncement(context: StepContext, peer: Endpoint, sealed: SealedAnnouncement): void {
  const { content, revision } = sealed.announcement;
  const hasKey = sealed.retiredKey === undefined;
  const sender = { peer, isConfigured: hasKey && !isEmptyVersion(revision), hasKey };
  if (content.kind === "rejection") {
    const rejection: Rejection = { ...sender, by: "peer", reason: content.reason };
    if (!sender.hasKey || content.node !== context.self || isRefuted(context, rejection)) return;
    recordRejection(context, rejection);
    recordAnnouncedGeneration(context, sealed.announcement);
    if (content.removedAt !== undefined)
      considerRemovalNotice(context, { from: peer.node, revision }, content.removedAt);
    return;
  }
  if (sender.hasKey) recordAnnouncedList(context, sealed.announcement);
  if (isRemoved(context.state)) return;
  const reason = findRejectionReason(context.state, sealed);
  if (reason === undefined) return;
  recordRejection(context, { ...sender, by: "self", reason });
  const removedAt = removalTime(credentialsOf(newestRevision(context.state)), peer.node);
  send(
    context,
    [peer],
    { kind: "rejection", node: peer.node, reason, ...(removedAt && { removedAt }) },
    sealed.retiredKey,
  );
}

function findRejectionReason(state: NodeState, sealed: SealedAnnouncement): RejectionReason | undefined {
  const { from, revision, content } = sealed.announcement;
  if (sealed.retiredKey !== undefined) return isListed(state, from) ? "retired-key" : "not-listed";
  if (isListed(state, from)) return undefined;
  if (isEmptyVersion(revision) || content.kind === "removed") return "not-listed";
  // This node has not adopted the sender's list, so it knows a newer one, or it is not the node that the sender means.
  if (!hasConfiguration(state)) return undefined;
  const wasListed = state.revisions.some((each) => getOwn((each.previousMembership ?? each.membership)?.nodes, from));
  return wasListed && compareVersions(revision, newestRevision(state).version) < 0 ? "not-listed" : "outdated-list";
}

function recordRejection(context: StepContext, rejection: Rejection): void {
  const { rejections, rejectedAt } = context.state.peers;
  const { node } = rejection.peer;
  const previous = getOwn(rejections, node);
  if (isRefuted(context, rejection)) return;
  if (!rejection.hasKey && !mayReportUntrusted(context.state, rejection.peer)) return;
  setPeersState(context, { rejectedAt: { ...rejectedAt, [node]: context.now.mono } });
  // The same announcement arrives on every link.
  if (previous && deepEqual({ ...rejection, peer: previous.peer }, previous)) return;
  setPeersState(context, { rejections: { ...rejections, [node]: rejection } });
}

/**
 * Returns whether the status may show a sender that has only a retired key. It must not make a dead member look alive.
 */
function mayReportUntrusted({ peers, membershipConfig }: NodeState, { node, address }: Endpoint): boolean {
  const previous = getOwn(peers.rejections, node);
  if (previous?.hasKey) return false;
  const listed = getOwn(membershipConfig.nodes, node);
  if (listed) return listed.addresses.some((each) => canonicalAddress(each) === canonicalAddress(address));
  return previous !== undefined || Object.keys(peers.rejections).length < MAX_UNTRUSTED_REJECTIONS;
}

export function expireRejections(context: StepContext): void {
  const { rejections, rejectedAt } = context.state.peers;
  const entries = Object.entries(rejections);
  const oldest = context.now.mono - REJECTION_LIFETIME_MS;
  const kept = entries.filter(([node, each]) => (rejectedAt[node] ?? 0) > oldest && !isRefuted(context, each));
  if (kept.length === entries.length) return;
  setPeersState(context, {
    rejections: Object.fromEntries(kept),
    rejectedAt: Object.fromEntries(kept.map(([node]) => [node, rejectedAt[node] ?? 0])),
  });
}

function isRefuted({ state, now }: StepContext, { peer, by, reason }: Rejection): boolean {
  if (!isListed(state, peer.node)) return false;
  if (by === "self" && reason !== "retired-key") return true;
  return silenceMs(state.membership, peer.node, now.mono) < state.settings.tokenMs;
}
