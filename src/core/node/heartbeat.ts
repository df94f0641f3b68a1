/** Builds this node's heartbeat from the state of several subsystems. */

import { earlyHeartbeatAt } from "../cluster/lease/claims.js";
import { actingView, buildHeartbeat } from "../cluster/membership/membership.js";
import type { NodeName } from "../model/names.js";
import { newestRevision } from "./context/queries.js";
import { fencedDaemons } from "./fencer/fence-reaction.js";
import { isWatchdogArmed, watchdogNeedsAcks } from "./fencer/watchdog.js";
import { usesLeases } from "./leases/addresses.js";
import { buildHeartbeatAcks } from "./leases/membership-lease.js";
import { advanceHeartbeat } from "./peers/links.js";
import { worstStall } from "./peers/pause-detection.js";
import { localPeerInfo } from "./peers/peer-info.js";
import { isRemoved } from "./peers/removal.js";
import type { NodeState, StepContext } from "./subsystems.js";

export function sendHeartbeat(context: StepContext, to: readonly NodeName[]): void {
  if (to.length === 0 || isRemoved(context.state)) return;
  const { state } = context;
  const { number, broadcastNumber, downLinks } = advanceHeartbeat(context, to);
  const faults = state.peers.progress.faults[context.self];
  const { gate } = state.leases.holder;
  const heartbeat = buildHeartbeat(state.membership, {
    number,
    broadcastNumber,
    downLinks,
    revision: newestRevision(state).version,
    stall: worstStall(state, context.now.mono),
    acks: needsHeartbeatAcks(state) ? buildHeartbeatAcks(context, number, isWatchdogArmed(state)) : undefined,
    faults: faults?.length ? faults : undefined,
    fenced: fencedDaemons(state),
    peerInfo: {
      ...localPeerInfo(context),
      ...(gate.kind === "failed" && { gateProblem: gate.problem }),
      ...(state.etcd.problem ? { etcdProblem: state.etcd.problem } : {}),
    },
  });
  context.emitUntracked({ kind: "heartbeat", to, heartbeat });
}

/** Returns whether heartbeats must be acknowledged, because a watchdog or an address lease depends on it. */
export function needsHeartbeatAcks(state: NodeState): boolean {
  return watchdogNeedsAcks(state) || usesLeases(state);
}

/** Returns the monotonic time of the next heartbeat that the leases need ahead of the regular ones, or Infinity. */
export function earlyHeartbeatDeadline(state: NodeState): number {
  const { holder, acks } = state.leases;
  const dueAt = earlyHeartbeatAt(holder, acks.sent.at(-1)?.at ?? Number.NEGATIVE_INFINITY);
  const maySend = Number.isFinite(dueAt) && usesLeases(state) && actingView(state.membership) && !isRemoved(state);
  return maySend && state.membership.roster.others.length > 0 ? dueAt : Number.POSITIVE_INFINITY;
}
