/**
 * Writes the configuration in quorate.yaml as the first revision of a new cluster.
 *
 * The DC of a quorate view does so once all members have had the same file for a few rounds, during which no outsider
 * has shown itself (peers/node-file.ts). Of two groups of daemons whose files share a node, at least the later one
 * notices the other: it is either sent heartbeats, or finds a daemon at a node that does not join.
 *
 * A quorum of empty nodes may also be a cluster that was reinstalled while the node with the last copy of its history is
 * off. Unless all nodes are present, the revision therefore has epoch 0, which makes it older than that history.
 *
 * Never: the file replaces a configuration that a member has, or that an absent node has committed in a view.
 * Limitation: groups with different node lists that cannot reach each other at all, unless the files set wait_for_all.
 * Scenarios: test/scenario/first-configuration
 */

import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import { publicText } from "../../model/public-text.js";
import { cause, traceCause } from "../../model/trace.js";
import { findWriteObstacle, proposeRevision } from "../config/commit.js";
import { awaitsFirstConfiguration, membersAgreeOnFile, refuseFile } from "../peers/node-file.js";
import { checkConfiguration } from "./configuration.js";
import type { NodeState, StepContext } from "./state.js";
import { setRequestsDcState } from "./writer.js";

const ROUND_MS: Millis = 500;
const QUIET_ROUNDS = 4;

export function loadFirstConfiguration(context: StepContext): void {
  const { state, now } = context;
  const { content } = state.peers.file;
  if (!content || state.dc?.phase !== "ready" || !awaitsFirstConfiguration(state)) return;
  const { quietRounds, nextRoundAt } = context.dc.requests;
  if (now.mono < nextRoundAt || context.dc.config.writing) return;
  const members = memberNames(context.dc.view);
  const absent = Object.entries(state.membershipConfig.nodes).filter(([node]) => !members.includes(node));
  const hasQuorum = !findWriteObstacle(context);
  const isQuiet = hasQuorum && membersAgreeOnFile(state);
  setRequestsDcState(context, { quietRounds: isQuiet ? quietRounds + 1 : 0, nextRoundAt: now.mono + ROUND_MS });
  if (!isQuiet || quietRounds < QUIET_ROUNDS) {
    if (hasQuorum) for (const [peer, { addresses }] of absent) context.emit({ kind: "probe-machine", peer, addresses });
    return;
  }
  const refusal = checkConfiguration(context, content.configuration, undefined);
  if (refusal) {
    context.trace("error", "config.file-refused", {}, `cannot load quorate.yaml: ${refusal.message}`);
    refuseFile(context, publicText`was refused by the cluster; the log of ${context.self} has the reason`);
    return;
  }
  // One revision is enough, even though it changes protection: without a configuration, no node runs anything.
  const draft = {
    author: "quorated",
    comment: traceCause(context, cause("first-configuration", [], "load the first configuration from quorate.yaml")),
    configuration: content.configuration,
    ...(absent.length > 0 && { version: { epoch: 0, number: context.dc.view.id.epoch } }),
  };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", revision, message: "" }));
}

/** Monotonic time of the next round; Infinity if none is due. */
export function firstConfigurationDeadline(state: NodeState, steppedAt: number): number {
  const dueAt = state.dc?.requests.nextRoundAt ?? 0;
  return dueAt > steppedAt && awaitsFirstConfiguration(state) ? dueAt : Number.POSITIVE_INFINITY;
}
