/**
 * Protects a node whose own key has been retired, because it was reinstalled with an old key file or has missed a rotation.
 * Removed nodes have that key too, and can use it under any name. No member uses it, except to say that it is retired.
 *
 * Never: a node accepts a heartbeat, a message or a node list under a key that it knows to be retired.
 * See docs/internals/joining.md.
 */

import type { ClusterKey } from "../../cib/membership/credentials.js";
import { migrateRetiredKeyDigest } from "../../cib/migrations/retired-key-digest.js";
import { sha256 } from "../../model/sha256.js";
import type { SealedAnnouncement } from "../../protocol/announcement.js";
import { hasConfiguration } from "../context/queries.js";
import { hasJustStartedListening } from "./discovery.js";
import { describeRetiredKey } from "./rejection-reports.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/**
 * Returns whether the key proves that a sender is a node. A node without a configuration first gives the members time
 * to object.
 */
export function trustsKey(state: NodeState): boolean {
  if (state.peers.retiredKeyDigest !== undefined) return false;
  return state.settings.clusterKey === undefined || !hasJustStartedListening(state);
}

/** Records on disk that the `current` key is retired, if the announcement says so. Heartbeats under that key cannot refute it. */
export function recordKeyRetirement(context: StepContext, sealed: SealedAnnouncement, current: ClusterKey): void {
  const { state } = context;
  const { from, content } = sealed.announcement;
  if (content.kind !== "rejection" || content.reason !== "retired-key") return;
  if (sealed.retiredKey !== undefined || sealed.isAlternateKey || state.peers.retiredKeyDigest !== undefined) return;
  // A removed node may rotate the key by itself, while the members' rotation is still waiting.
  if (hasConfiguration(state) && !Object.hasOwn(state.nodeIds, from)) return;
  const digest = sha256(current);
  setPeersState(context, { retiredKeyDigest: digest });
  context.persist({ kind: "retired-key", digest }, { kind: "retired-key" });
  context.trace("error", "node.key-retired", { from }, describeRetiredKey(state));
}

/** Ends the isolation of a node that has been given another key. */
export function forgetReplacedKey(context: StepContext, current: ClusterKey): void {
  const digest = context.state.peers.retiredKeyDigest;
  if (digest !== undefined && migrateRetiredKeyDigest(digest, current) !== sha256(current))
    setPeersState(context, { retiredKeyDigest: undefined });
}
