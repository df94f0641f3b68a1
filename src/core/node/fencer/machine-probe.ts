/**
 * Probes the machine of a daemon that has announced a restart, so that a power failure or network fault during the
 * restart delays recovery by seconds and not by the whole timeout.
 *
 * Only a machine that has responded once can be found down: a firewall may drop the probes of a healthy one.
 */

import { silenceMs } from "../../membership/state.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { PeerExit, StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

const PROBE_INTERVAL_TOKENS = 0.4;
const MIN_PROBE_INTERVAL_MS: Millis = 400;
/** Probes are counted, not timed, so that a pause of this node does not look like the peer's silence. */
const MAX_UNANSWERED_PROBES = 5;

export function isMachineDown({ unansweredProbes = 0 }: PeerExit): boolean {
  return unansweredProbes > MAX_UNANSWERED_PROBES;
}

/** Sends a probe if one is due. None is needed while a new daemon sends heartbeats. */
export function probeMachine(context: StepContext, peer: NodeName): void {
  const { peerExits } = context.state.fencer;
  const { settings, membership, membershipConfig } = context.state;
  const exit = peerExits[peer];
  const { mono } = context.now;
  const intervalMs = Math.max(MIN_PROBE_INTERVAL_MS, PROBE_INTERVAL_TOKENS * settings.tokenMs);
  if (!exit || mono - (exit.probedAt ?? Number.NEGATIVE_INFINITY) < intervalMs) return;
  if (exit.newIncarnation !== undefined && silenceMs(membership, peer, mono) < intervalMs) return;
  const count = exit.unansweredProbes === undefined ? {} : { unansweredProbes: exit.unansweredProbes + 1 };
  setFencerState(context, { peerExits: { ...peerExits, [peer]: { ...exit, probedAt: mono, ...count } } });
  context.emit({ kind: "probe-machine", peer, addresses: membershipConfig.nodes[peer]?.addresses ?? [] });
}

export function handleMachineResponse(context: StepContext, peer: NodeName): void {
  const { peerExits } = context.state.fencer;
  const exit = peerExits[peer];
  if (exit) setFencerState(context, { peerExits: { ...peerExits, [peer]: { ...exit, unansweredProbes: 0 } } });
}
