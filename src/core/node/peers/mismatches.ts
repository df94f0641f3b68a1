/**
 * Reports settings that must be the same on all nodes, but are not.
 *
 * The token and the state of the key file come from authenticated heartbeats. A wrong key, cluster name or protocol
 * shows only in datagrams that cannot be authenticated. These are kept as short-lived hints, at most one for each peer.
 *
 * Never: a hint affects anything but the display, or contradicts a peer whose heartbeats are being accepted.
 */

import { type ClusterKey, knownKeys } from "../../cib/credentials.js";
import { nodesById } from "../../cib/membership-config.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { silenceMs } from "../../membership/state.js";
import { memberNames } from "../../membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import type { Mismatch } from "../../protocol/client-api.js";
import type { HeartbeatHint } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { fileMismatches } from "./node-file.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Hosts repeat a hint about once a second while its cause lasts. */
const HINT_LIFETIME_MS: Millis = 5000;

export function recordHint(context: StepContext, from: NodeName, hint: HeartbeatHint): void {
  const { hints, hintedAt } = context.state.peers;
  const { nodeIds } = context.state;
  if (from === context.self || !Object.hasOwn(nodeIds, from) || isRefuted(context, from, hint)) return;
  setPeersState(context, {
    hints: deepEqual(hints[from], hint) ? hints : { ...hints, [from]: hint },
    hintedAt: { ...hintedAt, [from]: context.now.mono },
  });
}

export function expireHints(context: StepContext): void {
  const { hints, hintedAt } = context.state.peers;
  const { settings } = context.state;
  const oldest = context.now.mono - Math.max(HINT_LIFETIME_MS, settings.tokenMs);
  const entries = Object.entries(hints);
  const kept = entries.filter(([node, hint]) => (hintedAt[node] ?? 0) > oldest && !isRefuted(context, node, hint));
  if (kept.length < entries.length) setPeersState(context, { hints: Object.fromEntries(kept) });
}

/** An unexpected source address is harmless, as with NAT, if the peer receives this node's heartbeats. */
function isRefuted({ state, now, self }: StepContext, node: NodeName, { setting }: HeartbeatHint): boolean {
  const { membership, settings } = state;
  if (setting === "address") return membership.peers[node]?.reachable.some((peer) => peer.node === self) ?? false;
  return silenceMs(membership, node, now.mono) < settings.tokenMs;
}

/**
 * Compares the `key` in the key file with the `current` one. A key that a rotation has replaced is still usable, because
 * the state directory has its successor.
 */
export function recordKeyFile(context: StepContext, key: ClusterKey | undefined, current: ClusterKey): void {
  const stored = knownKeys(newestRevision(context.state).credentials?.keys);
  const isUsable = key === current || (key !== undefined && stored.includes(key) && stored.includes(current));
  setPeersState(context, { hasWrongKeyFile: !isUsable });
}

/** Sorted by node name. */
export function mismatchReports(state: NodeState): readonly Mismatch[] {
  const { settings, fileTokenMs } = state;
  const { hints, peerInfo } = state.peers;
  const isTokenFromFile = clusterProperty(newestRevision(state).configuration, "timing") === undefined;
  return sortedKeys(state.nodeIds).flatMap((node) => {
    const { tokenMs = fileTokenMs, hasWrongKeyFile } = peerInfo[node] ?? {};
    const hint = hints[node];
    if (hint) return [{ node, setting: hint.setting, message: describeHint(state, node, hint) }];
    return [
      ...(isTokenFromFile && tokenMs !== fileTokenMs ? [tokenMismatch(state, node, tokenMs)] : []),
      ...((node === settings.self ? state.peers.hasWrongKeyFile : hasWrongKeyFile) ? [keyFileMismatch(node)] : []),
      ...fileMismatches(state, node),
    ];
  });
}

function tokenMismatch(state: NodeState, node: NodeName, tokenMs: Millis): Mismatch {
  const { settings, fileTokenMs } = state;
  const consequence = newestRevision(state).timing ? "all nodes follow the DC" : "failover is unsafe";
  const remedy = "set one token timeout for all nodes, for example with `crm cluster timing default`";
  const message = publicText`${node} has token timeout ${formatDuration(tokenMs)} but ${settings.self} has ${formatDuration(fileTokenMs)}, so ${consequence}; ${remedy}`;
  return { node, setting: "token", message };
}

function keyFileMismatch(node: NodeName): Mismatch {
  const remedy = "copy the file from another node, with mode 600";
  const message = publicText`the key file on ${node} does not hold the cluster key, so ${node} cannot rejoin after a restart; ${remedy}`;
  return { node, setting: "key-file", message };
}

function describeHint(state: NodeState, node: NodeName, hint: HeartbeatHint): PublicText {
  const { self, cluster } = state.settings;
  switch (hint.setting) {
    case "key":
      return publicText`${node} and ${self} appear to have different cluster keys; ${keyRemedy(state, node)}`;
    case "cluster":
      return publicText`${node} appears to use another cluster name than ${cluster}; set the same \`cluster\` in quorate.yaml on all nodes`;
    case "protocol":
      return publicText`${node} and ${self} appear to run incompatible versions; install the same version of Quorate on both`;
    case "address": {
      const path = publicText`nodelist.node.${nodesById(state.membershipConfig).indexOf(node)}.ring${hint.link}_addr`;
      const remedy = publicText`if it has moved, run \`crm --force corosync set ${path} ${hint.address}\``;
      return publicText`${node} sends heartbeats from ${hint.address}, which is not its configured address; ${remedy}`;
    }
  }
}

/** The node that is alone with its key presumably has the wrong one. */
function keyRemedy({ membership, settings: { self }, peers: { hints } }: NodeState, node: NodeName): PublicText {
  const copy = (from: NodeName, to: NodeName) =>
    publicText`copy the key file from ${from} to ${to} and restart quorated on ${to}`;
  if (memberNames(membership.view).length > 1) return copy(self, node);
  const others = Object.values(hints).filter(({ setting }) => setting === "key");
  return others.length > 1
    ? copy(node, self)
    : publicText`copy the key file to the node where it is wrong, and restart quorated there`;
}
