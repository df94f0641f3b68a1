/**
 * Orders the attempts of a check on different nodes without comparing their clocks. See
 * docs/internals/service-health.md.
 *
 * A series is a run of attempts with the same outcome. A node that knew of another node's series before it began an
 * attempt has made that attempt later.
 */
import { type NodeName, type ResourceId, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { ClusterStatus, NodeStatus } from "../status.js";
import type { CheckProgress, CheckResult } from "./check-results.js";
import type { PeerSeries } from "./check-settings.js";

export interface NodeResult {
  readonly node: NodeName;
  readonly result: CheckResult | undefined;
}

function seriesId(node: NodeName, series: number): string {
  return `${node} ${series}`;
}

/**
 * Returns the series of the other members that this node must answer with an attempt. A failure needs no answer where no
 * dependent of the check runs, so a server that dies costs attempts only for the addresses that must move.
 */
export function peerSeries(
  { nodes }: ClusterStatus,
  self: NodeName,
  id: ResourceId,
  runsDependent: (node: NodeStatus) => boolean,
): PeerSeries {
  const peers = { passing: [] as string[], failing: [] as string[] };
  const answered = getOwn(nodes[self]?.conditions?.checks, id)?.evidence?.after;
  for (const node of sortedKeys(nodes)) {
    const status = nodes[node];
    if (node === self || status?.state !== "member") continue;
    const result = getOwn(status.conditions?.checks, id);
    if (!result?.evidence) continue;
    const series = seriesId(node, result.evidence.series);
    const matters = result.state === "passing" || runsDependent(status);
    if (matters || answered?.includes(series)) peers[result.state].push(series);
  }
  return peers;
}

function contradicting({ state }: CheckResult, peers: PeerSeries): readonly string[] {
  return state === "passing" ? peers.failing : peers.passing;
}

/**
 * Returns whether another node has the opposite result, and this node has not confirmed its own since it learned of
 * that.
 */
export function needsConfirmation({ result, streak }: CheckProgress, peers: PeerSeries | undefined): boolean {
  if (!result || !peers || streak) return false;
  return contradicting(result, peers).some((id) => !result.evidence?.after.includes(id));
}

/** Records an attempt that has led from `before` to `after`. It began at the wall-clock time `at`, knowing of `peers`. */
export function withEvidence(
  before: CheckProgress,
  after: CheckProgress,
  at: number,
  peers: PeerSeries | undefined,
): CheckProgress {
  const { result, streak } = after;
  if (!result || !peers || streak) return after;
  const continued = before.result?.state === result.state && !before.streak ? before.result.evidence : undefined;
  const evidence = { series: continued?.series ?? at, after: contradicting(result, peers) };
  return { ...after, result: { ...result, evidence } };
}

/**
 * Returns whether each node has confirmed its result since the other reached its own. If so, they did not merely notice
 * a shared failure, or its end, at different times. A result without evidence, such as a predicted one, is taken as it
 * is.
 */
export function isConfirmedDifference(one: NodeResult, other: NodeResult): boolean {
  const first = one.result?.evidence;
  const second = other.result?.evidence;
  if (!first || !second) return true;
  return (
    first.after.includes(seriesId(other.node, second.series)) && second.after.includes(seriesId(one.node, first.series))
  );
}
