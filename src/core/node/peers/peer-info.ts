/**
 * Tracks each peer's software version, feature level and clock offset, from its heartbeats.
 *
 * A delayed heartbeat looks like a clock that is behind. Clock skew is therefore reported only after every heartbeat
 * has shown it for some time, and a single heartbeat without skew clears it.
 */
import { BASE_FEATURE_LEVEL, supportedLevel } from "../../cib/feature-level.js";
import type { Heartbeat, PeerInfo } from "../../membership/heartbeat.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { PeerReport } from "../../protocol/client-api.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { setPeersState } from "./writer.js";

/** With a larger offset, the logs of two nodes appear in the wrong order. */
const APART_MS: Millis = 1000;
const LASTS_MS: Millis = 10_000;

export function machineWord({ state, now }: StepContext): PeerInfo {
  return {
    version: state.settings.version,
    clock: Math.max(0, Math.round(now.wall)),
    featureLevel: supportedLevel(state.settings.features),
    requiredLevel: newestRevision(state).featureLevel ?? BASE_FEATURE_LEVEL,
  };
}

export function hearMachine(context: StepContext, from: NodeName, { peerInfo: machine }: Heartbeat): void {
  const { peerInfo } = context.state;
  const known = peerInfo[from];
  if (!machine) return;
  const aheadMs = machine.clock - context.now.wall;
  const isApart = Math.abs(aheadMs) >= APART_MS;
  const isNews = known?.apart ? Math.abs(known.apart.aheadMs - aheadMs) >= APART_MS : isApart;
  const { version, featureLevel = BASE_FEATURE_LEVEL } = machine;
  const sameBuild = known?.version === version && known.featureLevel === featureLevel;
  if (sameBuild && isApart === (known.apart !== undefined) && !isNews) return;
  const apart = isApart ? { apart: { aheadMs, since: known?.apart?.since ?? context.now.mono } } : {};
  setPeersState(context, { peerInfo: { ...peerInfo, [from]: { version, featureLevel, ...apart } } });
}

/** One report for each peer that has sent a heartbeat, sorted by node name. */
export function machineReports(state: Pick<NodeState, "peerInfo" | "nodeIds" | "steppedAt">): PeerReport[] {
  const heard = sortedKeys(state.peerInfo).filter((node) => Object.hasOwn(state.nodeIds, node));
  return heard.map((node) => {
    const { version = "", apart } = state.peerInfo[node] ?? {};
    const lasts = apart !== undefined && state.steppedAt - apart.since >= LASTS_MS;
    return { node, version, clockAheadMs: lasts ? Math.round(apart.aheadMs) : 0 };
  });
}
