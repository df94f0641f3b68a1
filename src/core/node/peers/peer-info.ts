/**
 * What the nodes' machines are like: the version of the program, and whether their clocks agree.
 *
 * In: each heartbeat, with its sender's version and clock.   Out: a report, and feature levels for compatibility.ts.
 * A heartbeat that was long under way looks like a clock that is behind. So clocks are said to be apart only when every heartbeat
 * of some time has said so: one that comes in time ends it.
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

/** Logs of two nodes that are further apart are read in the wrong order. */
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

/** Of the peers that were heard, by name. */
export function machineReports(state: Pick<NodeState, "peerInfo" | "nodeIds" | "steppedAt">): PeerReport[] {
  const heard = sortedKeys(state.peerInfo).filter((node) => Object.hasOwn(state.nodeIds, node));
  return heard.map((node) => {
    const { version = "", apart } = state.peerInfo[node] ?? {};
    const lasts = apart !== undefined && state.steppedAt - apart.since >= LASTS_MS;
    return { node, version, clockAheadMs: lasts ? Math.round(apart.aheadMs) : 0 };
  });
}
