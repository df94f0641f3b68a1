/**
 * Tracks each peer's software version, feature level, settings and clock offset, from its heartbeats.
 *
 * A delayed heartbeat looks like a clock that is behind. Clock skew is therefore reported only after every heartbeat
 * has shown it for some time, and a single heartbeat without skew clears it.
 */

import { BASE_FEATURE_LEVEL, supportedLevel } from "../../cib/revisions/feature-level.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import type { Heartbeat, PeerInfo } from "../../cluster/membership/heartbeat.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { pick } from "../../model/records.js";
import type { PeerReport } from "../../protocol/client-api.js";
import { newestRevision } from "../context/queries.js";
import { followClock, steadyNow } from "../journal/clock.js";
import { heardGeneration } from "./generations.js";
import { localFileInfo } from "./node-file.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** With a larger offset, the logs of two nodes appear in the wrong order. */
const MAX_CLOCK_SKEW_MS: Millis = 1000;
const MIN_SKEW_DURATION_MS: Millis = 10_000;

export function localPeerInfo(context: StepContext): PeerInfo {
  const { state, now } = context;
  const { version, featureLevel, timing } = newestRevision(state);
  const heard = heardGeneration(state);
  return {
    version: state.settings.version,
    clock: Math.max(0, Math.round(now.wall)),
    steadyClock: Math.max(0, steadyNow(context)),
    featureLevel: supportedLevel(state.settings.features),
    requiredLevel: featureLevel ?? BASE_FEATURE_LEVEL,
    tokenMs: state.fileTokenMs,
    ...(state.settings.bootId !== undefined && { bootId: state.settings.bootId }),
    ...(timing && { timing }),
    ...(version.generation !== undefined && { keptGeneration: state.peers.keptGeneration }),
    ...(heard && { heardGeneration: heard }),
    ...(state.peers.keyFileProblem && { keyFileProblem: state.peers.keyFileProblem }),
    ...localFileInfo(state),
  };
}

export function recordPeerInfo(
  context: StepContext,
  from: NodeName,
  { peerInfo: received, revision }: Heartbeat,
): void {
  const { peerInfo } = context.state.peers;
  const previous = peerInfo[from];
  if (!received) return;
  if (received.steadyClock !== undefined) followClock(context, from, received.steadyClock);
  const aheadMs = received.clock - context.now.wall;
  const isSkewed = Math.abs(aheadMs) >= MAX_CLOCK_SKEW_MS;
  const hasSkewChanged = previous?.skew ? Math.abs(previous.skew.aheadMs - aheadMs) >= MAX_CLOCK_SKEW_MS : isSkewed;
  const { version, featureLevel = BASE_FEATURE_LEVEL, tokenMs, keyFileProblem, gateProblem, etcdProblem } = received;
  const sameBuild = previous?.version === version && previous.featureLevel === featureLevel;
  const sameSettings = sameBuild && previous.tokenMs === tokenMs && previous.keyFileProblem === keyFileProblem;
  const isConfigured = !isEmptyVersion(revision);
  if (
    sameSettings &&
    previous.isConfigured === isConfigured &&
    previous.file.fileDigest === received.fileDigest &&
    previous.file.fileProblem === received.fileProblem &&
    previous.gateProblem === gateProblem &&
    previous.etcdProblem === etcdProblem &&
    isSkewed === (previous.skew !== undefined) &&
    !hasSkewChanged
  )
    return;
  const skew = isSkewed ? { skew: { aheadMs, since: previous?.skew?.since ?? context.now.mono } } : {};
  const file = pick(received, "fileDigest", "fileProblem");
  setPeersState(context, {
    peerInfo: {
      ...peerInfo,
      [from]: {
        version,
        featureLevel,
        isConfigured,
        tokenMs,
        keyFileProblem,
        file,
        gateProblem,
        etcdProblem,
        ...skew,
      },
    },
  });
}

/** Returns one report for each peer that has sent a heartbeat, sorted by node name. */
export function peerReports(state: Pick<NodeState, "peers" | "nodeIds" | "steppedAt">): PeerReport[] {
  const peers = sortedKeys(state.peers.peerInfo).filter((node) => Object.hasOwn(state.nodeIds, node));
  return peers.map((node) => {
    const { version = "", skew } = state.peers.peerInfo[node] ?? {};
    const isPersistent = skew !== undefined && state.steppedAt - skew.since >= MIN_SKEW_DURATION_MS;
    return { node, version, clockAheadMs: isPersistent ? Math.round(skew.aheadMs) : 0 };
  });
}
