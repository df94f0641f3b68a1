/**
 * Recovers from a stale incarnation. If a node's disk was lost or restored from a backup and its clock is also wrong,
 * it can start with a lower incarnation than its peers remember. They would discard its messages as old, and it could
 * never rejoin.
 *
 * In: the `unreachable` lists in peers' heartbeats. Out: a higher incarnation on disk, followed by a daemon restart.
 * Never: more than one restart for one loss. The node waits for a token and takes the highest incarnation that any
 * reachable peer reports. A replayed heartbeat is ignored once a newer one from its sender has arrived.
 *
 * Only `unreachable` lists trigger a restart. A higher incarnation in a `reachable` list means that a second daemon is
 * running under this node's name. The two would outbid each other forever, so this one logs an error and stays out.
 */

import { trace } from "../../model/trace.js";
import { hasRank } from "./node-set.js";
import { type MembershipState, type MembershipStep, scheduleReview, updateState } from "./state.js";
import type { Member } from "./view.js";

/** How long peers may still list this daemon's predecessor as reachable. */
const PREDECESSOR_TIMEOUT_TOKENS = 2;

/**
 * Returns true if peers remember a higher incarnation of this node. The node must not propose views until it has
 * restarted.
 */
export function isIncarnationStale(state: MembershipState): boolean {
  return state.persistingIncarnation || findHigherIncarnation(state, (peer) => peer.unreachable) !== undefined;
}

export function checkIncarnation(state: MembershipState, now: number): MembershipStep {
  if (state.persistingIncarnation) return { state, effects: [] };
  const higherIncarnation = findHigherIncarnation(state, (peer) => peer.unreachable);
  if (higherIncarnation === undefined) return checkDuplicateDaemon(state, now);
  const dueAt = Math.max(state.startedAt + state.settings.tokenMs, state.notBefore);
  if (now < dueAt) return { state: scheduleReview(state, dueAt), effects: [] };
  const { incarnation } = state.settings;
  const text = `peers remember a higher incarnation of this node (${higherIncarnation} > ${incarnation}): its state directory was reset or its clock is wrong`;
  return {
    state: updateState(state, { persistingIncarnation: true }),
    effects: [
      trace("warn", "membership.incarnation-stale", { incarnation, known: higherIncarnation }, text),
      { kind: "persist-incarnation", incarnation: higherIncarnation },
    ],
  };
}

/** Restarts once the incarnation is on disk. After a failed write a restart would not help, so the write is retried. */
export function handleIncarnationPersisted(
  state: MembershipState,
  error: string | undefined,
  now: number,
): MembershipStep {
  if (error === undefined) {
    const reason = "restarting with a higher incarnation";
    return { state: updateState(state, { acting: false, left: true }), effects: [{ kind: "restart", reason }] };
  }
  const retryAt = now + state.settings.tokenMs;
  const text = `cannot restart with a higher incarnation: writing it to the state directory failed: ${error}`;
  return {
    state: scheduleReview(updateState(state, { persistingIncarnation: false, notBefore: retryAt }), retryAt),
    effects: [trace("error", "membership.incarnation-write-failed", { error }, text)],
  };
}

function checkDuplicateDaemon(state: MembershipState, now: number): MembershipStep {
  const duplicate = findHigherIncarnation(state, (peer) => peer.reachable);
  const dueAt = state.startedAt + PREDECESSOR_TIMEOUT_TOKENS * state.settings.tokenMs;
  if (duplicate === undefined || duplicate === state.duplicateIncarnation) return { state, effects: [] };
  if (now < dueAt) return { state: scheduleReview(state, dueAt), effects: [] };
  const text = `another daemon is running with this node's name (incarnation ${duplicate}): stop one of them`;
  return {
    state: updateState(state, { duplicateIncarnation: duplicate }),
    effects: [trace("error", "membership.duplicate-daemon", { incarnation: duplicate }, text)],
  };
}

/** Returns the highest incarnation of this node, above its own, that any reachable peer reports in `list`. */
function findHigherIncarnation(
  state: MembershipState,
  list: (peer: MembershipState["peers"][string]) => readonly Member[],
): number | undefined {
  const { self, incarnation } = state.settings;
  const rank = state.roster.ranks[self] ?? 0;
  let higherIncarnation: number | undefined;
  for (const { node } of state.reachable) {
    const peer = state.peers[node];
    if (!peer || hasRank(peer.reachableRanks, rank)) continue;
    const reported = list(peer).find((member) => member.node === self)?.incarnation;
    if (reported !== undefined && reported > (higherIncarnation ?? incarnation)) higherIncarnation = reported;
  }
  return higherIncarnation;
}
