/**
 * Reports settings that must be the same on all nodes, but are not.
 *
 * The token and the state of the key file come from authenticated heartbeats. A wrong key, cluster name or protocol
 * shows only in datagrams that cannot be authenticated. These are kept as short-lived hints, at most one for each peer.
 * So is the suspicion that a firewall drops heartbeats.
 *
 * Never: a hint affects anything but the display, or contradicts a peer whose heartbeats are being accepted.
 */

import { type ClusterKey, knownKeys } from "../../cib/membership/credentials.js";
import { nodesById } from "../../cib/membership/membership-config.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { NEVER, silenceMs } from "../../cluster/membership/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import { type Name, type NodeName, sortedKeys } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { getOwn } from "../../model/records.js";
import { shellQuote } from "../../model/shell.js";
import type { Mismatch } from "../../protocol/client-api.js";
import type { HeartbeatDirection, HeartbeatHint, KeyFileContent } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { receivesHeartbeatsOf } from "./connection-faults.js";
import { fileMismatches } from "./node-file.js";
import { rejectionReports } from "./rejection-reports.js";
import { isRemoved } from "./removal.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState, setPeersStateUntracked } from "./writer.js";

/** Hosts repeat a hint about once a second while its cause lasts. */
const HINT_LIFETIME_MS: Millis = 5000;
const FIREWALL_CHECK_INTERVAL_MS: Millis = 2000;
const KEY_FILE_PROBLEMS = {
  key: "does not hold the cluster key; copy it from another node",
  missing: "does not exist; copy it from another node",
  unreadable: "cannot be read; copy it from another node",
  malformed: "does not hold 64 hexadecimal digits; copy it from another node",
  exposed: "is accessible to other users; run `chmod 600` on it",
  untrusted: "can be changed by another user; let only root own and write to it and its directories",
} as const;

export function recordHint(context: StepContext, from: NodeName, hint: HeartbeatHint): void {
  const { hints, hintedAt } = context.state.peers;
  const { nodeIds } = context.state;
  if (from === context.self || !Object.hasOwn(nodeIds, from) || isRefuted(context, from, hint)) return;
  if (hint.setting === "firewall") {
    // Any other explanation rests on a datagram that has arrived.
    const known = getOwn(hints, from);
    if ((known && known.setting !== "firewall") || Object.hasOwn(context.state.peers.rejections, from)) return;
    // One probe is not enough: a booting machine begins to answer, and opens the port, before its first heartbeat.
    if (!known && hint.direction === "inbound" && !hasRecentHint(context, from)) {
      setPeersState(context, { hintedAt: { ...hintedAt, [from]: context.now.mono } });
      return;
    }
    if (!known)
      context.trace("warn", "local.heartbeats-blocked", { peer: from }, describeHint(context.state, from, hint));
  }
  setPeersState(context, {
    hints: deepEqual(hints[from], hint) ? hints : { ...hints, [from]: hint },
    hintedAt: { ...hintedAt, [from]: context.now.mono },
  });
}

function hasRecentHint({ state, now }: StepContext, node: NodeName): boolean {
  const ageMs = now.mono - (getOwn(state.peers.hintedAt, node) ?? NEVER);
  return ageMs < Math.max(HINT_LIFETIME_MS, state.settings.tokenMs);
}

export function expireHints(context: StepContext): void {
  const entries = Object.entries(context.state.peers.hints);
  const kept = entries.filter(([node, hint]) => hasRecentHint(context, node) && !isRefuted(context, node, hint));
  if (kept.length < entries.length) setPeersState(context, { hints: Object.fromEntries(kept) });
}

/**
 * Looks for peers whose machines are up although heartbeats do not get through. A peer that is heard says itself
 * whether it hears this node, and the host probes a silent one. One observation is not enough: a daemon may be starting.
 */
export function checkFirewalls(context: StepContext): void {
  const { membership, membershipConfig, peers } = context.state;
  if (isRemoved(context.state)) return;
  const previous = peers.missingHeartbeats;
  if (membership.left || context.now.mono - previous.at < FIREWALL_CHECK_INTERVAL_MS) return;
  const directions: Record<NodeName, HeartbeatDirection> = {};
  for (const peer of membership.roster.others) {
    const direction = findMissingHeartbeats(context, peer);
    if (!direction) continue;
    directions[peer] = direction;
    if (direction !== previous.directions[peer]) continue;
    if (direction === "outbound") recordHint(context, peer, { setting: "firewall", direction });
    else
      context.emitUntracked({ kind: "probe-firewall", peer, addresses: membershipConfig.nodes[peer]?.addresses ?? [] });
  }
  setPeersStateUntracked(context, { missingHeartbeats: { directions, at: context.now.mono } });
}

function findMissingHeartbeats({ state, now, self }: StepContext, peer: NodeName): HeartbeatDirection | undefined {
  if (silenceMs(state.membership, peer, now.mono) >= state.settings.tokenMs) return "inbound";
  const { membership } = state;
  const { eligible = false, reachable = [] } = membership.peers[peer] ?? {};
  // If either node has withdrawn, they hear each other without saying so.
  if (!eligible || !membership.eligible || membership.exclusions.withdrawal !== "none") return undefined;
  const faults = state.peers.progress.faults[peer] ?? [];
  return receivesHeartbeatsOf(self, { reachable, faults }) ? undefined : "outbound";
}

/**
 * Returns whether the heartbeats disprove a suspected mismatch. An unexpected source address is harmless, as with NAT,
 * if the peer receives this node's heartbeats.
 */
function isRefuted(context: StepContext, node: NodeName, hint: HeartbeatHint): boolean {
  if (hint.setting === "firewall") return findMissingHeartbeats(context, node) !== hint.direction;
  const { state, now, self } = context;
  const { membership, settings } = state;
  if (hint.setting === "address") return membership.peers[node]?.reachable.some((peer) => peer.node === self) ?? false;
  return silenceMs(membership, node, now.mono) < settings.tokenMs;
}

/**
 * Compares the key in the key file with the `current` one. A key that a rotation has replaced is still usable, because
 * the state directory has its successor.
 */
export function recordKeyFile(context: StepContext, path: Name, content: KeyFileContent, current: ClusterKey): void {
  const key = content.kind === "key" ? content.key : undefined;
  const stored = knownKeys(newestRevision(context.state).credentials?.keys);
  const isUsable = key === current || (key !== undefined && stored.includes(key) && stored.includes(current));
  setPeersState(context, {
    keyFileProblem: isUsable ? undefined : publicText`${path} ${KEY_FILE_PROBLEMS[content.kind]}`,
  });
}

/**
 * Returns the rejections and mismatched settings to show in the status. A rejection is authenticated and names the
 * cause, so it replaces what is only suspected of that node.
 */
export function mismatchReports(state: NodeState): readonly Mismatch[] {
  const rejections = rejectionReports(state);
  if (isRemoved(state)) return rejections;
  const isExplained = ({ node }: Mismatch) =>
    Object.hasOwn(state.peers.rejections, node) || rejections.some((each) => each.node === node);
  return [...rejections, ...settingMismatches(state).filter((each) => !isExplained(each))];
}

/** Returns the mismatches in the nodes' settings and files, sorted by node name. */
function settingMismatches(state: NodeState): readonly Mismatch[] {
  const { settings, fileTokenMs } = state;
  const { hints, peerInfo } = state.peers;
  const isTokenFromFile = clusterProperty(newestRevision(state).configuration, "timing") === undefined;
  return sortedKeys(state.nodeIds).flatMap((node) => {
    const { tokenMs = fileTokenMs, keyFileProblem } = peerInfo[node] ?? {};
    const hint = hints[node];
    if (hint) return [{ node, setting: hint.setting, message: describeHint(state, node, hint) }];
    return [
      ...(isTokenFromFile && tokenMs !== fileTokenMs ? [tokenMismatch(state, node, tokenMs)] : []),
      ...keyFileMismatches(node, node === settings.self ? state.peers.keyFileProblem : keyFileProblem),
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

function keyFileMismatches(node: NodeName, problem: PublicText | undefined): Mismatch[] {
  if (problem === undefined) return [];
  return [
    { node, setting: "key-file", message: publicText`${node} may not rejoin after a restart: its key file ${problem}` },
  ];
}

function describeHint(state: NodeState, node: NodeName, hint: HeartbeatHint): PublicText {
  const { self, cluster, port } = state.settings;
  switch (hint.setting) {
    case "key":
      return publicText`${node} and ${self} appear to have different cluster keys; ${keyRemedy(state, node)}`;
    case "cluster":
      return publicText`${node} appears to use another cluster name than ${cluster}; set the same \`cluster\` in quorate.yaml on all nodes`;
    case "protocol":
      return publicText`${node} and ${self} appear to run incompatible versions; install the same version of Quorate on both`;
    case "firewall": {
      const where = port === undefined ? publicText`the cluster's port` : publicText`port ${port}`;
      const remedy = publicText`check that the firewalls allow UDP and TCP on ${where}`;
      return hint.direction === "inbound"
        ? publicText`the machine of ${node} answers, but its heartbeats do not reach ${self}; ${remedy}, and that its daemon works`
        : publicText`${node} is running, but the heartbeats of ${self} do not reach it; ${remedy}`;
    }
    case "address": {
      const path = publicText`nodelist.node.${nodesById(state.membershipConfig).indexOf(node)}.ring${hint.link}_addr`;
      const remedy = publicText`if it has moved, run \`crm --force corosync set ${shellQuote(path)} ${shellQuote(hint.address)}\``;
      return publicText`${node} sends heartbeats from ${hint.address}, which is not its configured address; ${remedy}`;
    }
  }
}

/**
 * Returns the advice for a key mismatch with `node`. The node that is alone with its key presumably has the wrong one.
 */
function keyRemedy({ membership, settings: { self }, peers: { hints } }: NodeState, node: NodeName): PublicText {
  const copy = (from: NodeName, to: NodeName) =>
    publicText`copy the key file from ${from} to ${to} and restart quorated on ${to}`;
  if (memberNames(membership.view).length > 1) return copy(self, node);
  const others = Object.values(hints).filter(({ setting }) => setting === "key");
  return others.length > 1
    ? copy(node, self)
    : publicText`copy the key file to the node where it is wrong, and restart quorated there`;
}
