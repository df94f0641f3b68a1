/**
 * Tracks the state of quorate.yaml on each node. While the cluster has no configuration, heartbeats carry a digest of the
 * file, so that the DC can tell whether all nodes agree (requests/first-configuration.ts).
 */

import { providerAddresses } from "../../cib/addresses/provider-addresses.js";
import type { PeerInfo } from "../../cluster/membership/heartbeat.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import type { Mismatch } from "../../protocol/client-api.js";
import { hasConfiguration, isQuorate } from "../context/queries.js";
import { foundCluster, isOutsideCluster } from "./discovery.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Returns whether quorate.yaml has resources, and the cluster has never had a configuration. */
export function awaitsFirstConfiguration(state: NodeState): boolean {
  return state.peers.file.content !== undefined && !hasConfiguration(state);
}

/** Sets the file aside until the host reports another one. */
export function refuseFile(context: StepContext, problem: PublicText): void {
  setPeersState(context, { file: { problem } });
}

/** Returns whether the first configuration has a provider's driver that this node has not accepted yet. */
export function awaitsDriverTrial(state: NodeState): boolean {
  const { file, driverVerdict } = state.peers;
  if (!file.content || hasConfiguration(state)) return false;
  const isAccepted = driverVerdict?.digest === file.content.digest && driverVerdict.kind === "accepted";
  return !isAccepted && providerAddresses(file.content.configuration).length > 0;
}

export function setDriverVerdict(context: StepContext, digest: string, kind: "accepted" | "refused"): void {
  setPeersState(context, { driverVerdict: { digest, kind } });
}

function findDriverProblem(state: NodeState): PublicText | undefined {
  const { file, driverVerdict } = state.peers;
  if (!awaitsDriverTrial(state) || isOutsideCluster(state)) return undefined;
  return driverVerdict?.digest === file.content?.digest
    ? publicText`is not loaded, because the provider's driver has refused its trial; the log of the daemon has the reason`
    : publicText`is loaded after the trial of the provider's driver`;
}

/** Sets or ends the DC's refusal of the mounts in the file, and returns whether that is news. */
export function setDiskRefusal(context: StepContext, digest: string, problem: PublicText | undefined): boolean {
  if (problem === findDiskProblem(context.state)) return false;
  setPeersState(context, { diskRefusal: problem && { digest, view: context.dc.view.id, problem } });
  return true;
}

/** A refusal ends with its view, because only the DC repeats the test. */
function findDiskProblem(state: NodeState): PublicText | undefined {
  const { file, diskRefusal } = state.peers;
  if (!diskRefusal || diskRefusal.digest !== file.content?.digest || hasConfiguration(state)) return undefined;
  return deepEqual(diskRefusal.view, state.membership.view?.id) ? diskRefusal.problem : undefined;
}

function isMember({ membership }: NodeState, node: NodeName): boolean {
  return memberNames(membership.view).includes(node);
}

type FileInfo = Pick<PeerInfo, "fileDigest" | "fileProblem">;

/** Returns the fields that this node's heartbeats carry. */
export function localFileInfo(state: NodeState): FileInfo {
  const fileProblem = findDiskProblem(state);
  return fileProblem ? { fileProblem } : ownFileInfo(state);
}

function ownFileInfo(state: NodeState): FileInfo {
  const { content } = state.peers.file;
  const problem = state.peers.file.problem ?? findDriverProblem(state);
  if (problem) return { fileProblem: problem };
  return content && awaitsFirstConfiguration(state) && !isOutsideCluster(state) ? { fileDigest: content.digest } : {};
}

function fileInfoOf(state: NodeState, node: NodeName): FileInfo {
  return node === state.settings.self ? ownFileInfo(state) : (state.peers.peerInfo[node]?.file ?? {});
}

/** Returns whether all nodes have this node's file, and its mounts have not been refused. */
export function allNodesAgreeOnFile(state: NodeState): boolean {
  return allNodesHaveFile(state) && !findDiskProblem(state);
}

/** Returns whether every node of the cluster is a member and has this node's file, and no other node is heard. */
export function allNodesHaveFile(state: NodeState): boolean {
  if (Object.keys(state.peers.rejections).length > 0) return false;
  const digest = state.peers.file.content?.digest;
  const agrees = (node: NodeName) => isMember(state, node) && fileInfoOf(state, node).fileDigest === digest;
  return Object.keys(state.membershipConfig.nodes).every(agrees);
}

/**
 * Returns the problem of a node's file, if any. The message names all nodes that have it. What an absent node reported
 * last may be out of date, and is ignored.
 */
export function fileMismatches(state: NodeState, node: NodeName): readonly Mismatch[] {
  const problemOf = (each: NodeName) =>
    each === state.settings.self ? findOwnProblem(state) : findPeerProblem(state, each);
  const problem = problemOf(node);
  if (!problem) return [];
  const nodes: readonly NodeName[] = sortedKeys(state.nodeIds).filter((each) => problemOf(each) === problem);
  return [{ node, setting: "file", message: publicText`quorate.yaml on ${joinPublic(nodes, ", ")} ${problem}` }];
}

function findOwnProblem(state: NodeState): PublicText | undefined {
  const { problem } = state.peers.file;
  if (foundCluster(state))
    return publicText`is not used, because ${state.settings.cluster} exists already; if this node does not join it, check that the firewalls allow UDP and TCP between all nodes`;
  const isAbsent = (node: NodeName) => node !== state.settings.self && !isMember(state, node);
  const absent: readonly NodeName[] = sortedKeys(state.membershipConfig.nodes).filter(isAbsent);
  if (problem || !awaitsFirstConfiguration(state)) return problem;
  if (absent.length === 0 && allNodesAgreeOnFile(state)) return publicText`is about to be loaded`;
  if (absent.length === 0) return findDiskProblem(state) ?? findDriverProblem(state);
  const wait = publicText`is loaded when all nodes have joined; start ${joinPublic(absent, ", ")} with the same file and key`;
  if (!isQuorate(state)) return wait;
  return publicText`${wait}, or, if ${absent.length > 1 ? "they are" : "it is"} off, go ahead with \`crm configure apply /etc/quorate/quorate.yaml\``;
}

function findPeerProblem(state: NodeState, node: NodeName): PublicText | undefined {
  if (!isMember(state, node)) return undefined;
  const { fileDigest, fileProblem } = fileInfoOf(state, node);
  const { content, problem: ownProblem } = state.peers.file;
  const isComparable = !hasConfiguration(state) && !foundCluster(state) && !fileProblem && !ownProblem;
  if (!isComparable || fileDigest === content?.digest) return fileProblem;
  return publicText`is not loaded, because it differs from the file on ${state.settings.self}; install the same file on all nodes`;
}
