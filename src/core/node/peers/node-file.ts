/**
 * Tracks the state of quorate.yaml on each node, and looks for daemons that were started with another file.
 *
 * While the cluster has no configuration, heartbeats carry a digest of the file, so that the DC can tell whether all
 * members agree (requests/first-configuration.ts). A daemon with other nodes, another cluster name or another key cannot
 * become a member. It is an *outsider*: it either sends heartbeats to a node that does not know it, or listens at the
 * address of an absent node.
 *
 * Never: an outsider, which anyone can imitate, affects a cluster that has a configuration.
 */

import { isEmptyVersion } from "../../cib/history.js";
import type { PeerInfo } from "../../membership/heartbeat.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { Name, NodeName } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import type { Mismatch } from "../../protocol/client-api.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Hosts report an outsider about once a second. */
const OUTSIDER_LIFETIME_MS: Millis = 3000;

/** Whether quorate.yaml has resources, and the cluster has never had a configuration. */
export function awaitsFirstConfiguration(state: NodeState): boolean {
  return state.peers.file.content !== undefined && isEmptyVersion(newestRevision(state).version);
}

/** Sets the file aside until the host reports another one. */
export function refuseFile(context: StepContext, problem: PublicText): void {
  setPeersState(context, { file: { problem } });
}

/** `name` is the outsider's node name or address. */
export function recordOutsider(context: StepContext, name: Name): void {
  if (!awaitsFirstConfiguration(context.state) || isMember(context.state, name)) return;
  setPeersState(context, { outsider: { name, seenAt: context.now.mono } });
}

export function expireOutsider(context: StepContext): void {
  const { state, now } = context;
  const { outsider } = state.peers;
  if (outsider && (now.mono - outsider.seenAt > OUTSIDER_LIFETIME_MS || isMember(state, outsider.name)))
    setPeersState(context, { outsider: undefined });
}

function isMember({ membership }: NodeState, node: NodeName): boolean {
  return memberNames(membership.view).includes(node);
}

type FileInfo = Pick<PeerInfo, "fileDigest" | "fileProblem">;

/** The fields that this node's heartbeats carry. */
export function localFileInfo(state: NodeState): FileInfo {
  const { file, outsider } = state.peers;
  if (file.problem) return { fileProblem: file.problem };
  if (!file.content || !awaitsFirstConfiguration(state)) return {};
  if (!outsider) return { fileDigest: file.content.digest };
  return {
    fileProblem: notLoaded(
      publicText`${outsider.name} runs quorated with other nodes, another cluster name or another key`,
    ),
  };
}

function fileInfoOf(state: NodeState, node: NodeName): FileInfo {
  return node === state.settings.self ? localFileInfo(state) : (state.peers.peerInfo[node]?.file ?? {});
}

/** Whether all members have this node's file, and none of them has noticed an outsider. */
export function membersAgreeOnFile(state: NodeState): boolean {
  const digest = state.peers.file.content?.digest;
  return memberNames(state.membership.view).every((node) => fileInfoOf(state, node).fileDigest === digest);
}

/** The problem of a node's file, if any. What an absent node reported last may be out of date, and is ignored. */
export function fileMismatches(state: NodeState, node: NodeName): readonly Mismatch[] {
  const { self } = state.settings;
  if (node !== self && !isMember(state, node)) return [];
  const { fileDigest, fileProblem } = fileInfoOf(state, node);
  const { content, problem: ownProblem } = state.peers.file;
  const isComparable = isEmptyVersion(newestRevision(state).version) && !fileProblem && !ownProblem;
  const differs = isComparable && fileDigest !== content?.digest;
  const problem = differs ? notLoaded(publicText`it differs from the file on ${self}`) : fileProblem;
  return problem ? [{ node, setting: "file", message: publicText`quorate.yaml on ${node} ${problem}` }] : [];
}

function notLoaded(reason: PublicText): PublicText {
  return publicText`is not loaded, because ${reason}; install the same file and key on all nodes, and restart quorated`;
}
