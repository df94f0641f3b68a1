/** Tracks what a node without a configuration has heard of an existing cluster. config/adoption.ts acts on it. */

import type { Millis } from "../../model/duration.js";
import { LISTEN_MS } from "../../protocol/announcement.js";
import { hasConfiguration } from "../context/queries.js";
import { MAX_INTERVAL_MS } from "./announcements.js";
import type { FoundCluster, NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** A command waits less than the file does, because it does not run while the machine's network is coming up. */
const LISTEN_BEFORE_WRITE_MS: Millis = 2 * MAX_INTERVAL_MS;

/** Counts only the time in which the daemon ran, because a stalled one has not read its sockets. */
export function advanceListening(context: StepContext): void {
  const { listening } = context.state.peers;
  const { mono } = context.now;
  if (!isListening(context.state) || mono === listening.at) return;
  const elapsedMs = listening.elapsedMs + Math.min(mono - listening.at, MAX_INTERVAL_MS);
  setPeersState(context, { listening: { elapsedMs, at: mono } });
}

export function listeningDeadline(state: NodeState): number {
  return isListening(state) ? state.peers.listening.at + MAX_INTERVAL_MS : Number.POSITIVE_INFINITY;
}

/** Returns whether it is too early to load quorate.yaml. */
export function isListening(state: NodeState): boolean {
  return !hasConfiguration(state) && state.peers.listening.elapsedMs < LISTEN_MS;
}

/** Returns whether it is too early for any first revision. */
export function hasJustStartedListening(state: NodeState): boolean {
  return !hasConfiguration(state) && state.peers.listening.elapsedMs < LISTEN_BEFORE_WRITE_MS;
}

/** Returns the cluster that this node has heard, until the node has a configuration. */
export function foundCluster(state: NodeState): FoundCluster | undefined {
  return hasConfiguration(state) ? undefined : state.peers.foundCluster;
}

/**
 * Returns whether this node has no configuration, and knows of a cluster that it cannot join. It must not start
 * another.
 */
export function isOutsideCluster(state: NodeState): boolean {
  if (hasConfiguration(state)) return false;
  const { foundCluster: found, retiredKeyDigest } = state.peers;
  return retiredKeyDigest !== undefined || (found !== undefined && found.kind !== "accepting");
}

export function recordFoundCluster(context: StepContext, cluster: FoundCluster): void {
  setPeersState(context, { foundCluster: cluster });
}
