/** Builds this node's heartbeat from the state of several subsystems. */

import { heartbeatOf } from "../membership/membership.js";
import type { NodeName } from "../model/names.js";
import { newestRevision } from "./context/queries.js";
import type { NodeState } from "./context/state.js";
import type { StepContext } from "./context/step-context.js";
import { holdsLeases } from "./executor/address-leases.js";
import { isWatchdogArmed, isWatching } from "./fencer/watchdog.js";
import { countHeartbeat } from "./peers/links.js";
import { worstStall } from "./peers/pause-detection.js";
import { machineWord } from "./peers/peer-info.js";
import { watchWord } from "./quorum/membership-lease.js";

export function sendHeartbeat(turn: StepContext, to: readonly NodeName[]): void {
  if (to.length === 0) return;
  const { state } = turn;
  const { number, deafOn } = countHeartbeat(turn);
  const faults = state.progress.faults[turn.self];
  const heartbeat = heartbeatOf(state.membership, {
    number,
    deafOn,
    revision: newestRevision(state).version,
    stall: worstStall(state, turn.now.mono),
    watch: needsHeartbeatAcks(state) ? watchWord(turn, number, isWatchdogArmed(state)) : undefined,
    faults: faults?.length ? faults : undefined,
    machine: machineWord(turn),
  });
  turn.emit({ kind: "heartbeat", to, heartbeat });
}

/** Heartbeats are acknowledged only in clusters where a watchdog or an address lease depends on it. */
export function needsHeartbeatAcks(state: NodeState): boolean {
  return isWatching(state) || holdsLeases(state);
}
