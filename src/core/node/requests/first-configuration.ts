/**
 * Writes the configuration in quorate.yaml as the first revision of a new cluster.
 *
 * The DC does so once every node in the file is a member and has the same file. A quorum would not do: an absent node may
 * have a file by which it is quorate too, or the last copy of the history of a cluster that is being reinstalled.
 * The file may also be older than its cluster, so the nodes first listen for that (config/adoption.ts).
 *
 * Never: two clusters that share a node both load a file, or the file replaces a configuration that any node has.
 * Scenarios: test/scenario/first-configuration
 */

import { NODE_FILE, updateRecord } from "../../cib/applied-file/record.js";
import { CLUSTER_AUTHOR } from "../../cib/revisions/revision.js";
import { arbitrationEdits } from "../../cluster/quorum/arbitration-edits.js";
import { applyMembershipEdits, type MembershipEditResult } from "../../cluster/quorum/membership-edits.js";
import type { Millis } from "../../model/duration.js";
import { publicText } from "../../model/public-text.js";
import { cause, traceCause } from "../../model/trace.js";
import { LISTEN_MS } from "../../protocol/announcement.js";
import type { FileContent } from "../../protocol/host-io.js";
import { canLoadNodeFile, proposeRevision } from "../config/commit.js";
import { currentMembershipConfig } from "../context/queries.js";
import { journalTestMessage } from "../journal/verdicts.js";
import { isListening } from "../peers/discovery.js";
import { allNodesHaveFile, awaitsFirstConfiguration, refuseFile } from "../peers/node-file.js";
import { checkConfiguration } from "./configuration.js";
import { testFirstDisks } from "./first-disks.js";
import type { NodeState, StepContext } from "./state.js";
import { setRequestsDcState } from "./writer.js";

const RETRY_MS: Millis = 500;

export function loadFirstConfiguration(context: StepContext): void {
  const { state, now } = context;
  const { content } = state.peers.file;
  if (!content || state.dc?.phase !== "ready" || !awaitsFirstConfiguration(state)) return;
  if (now.mono < context.dc.requests.nextLoadAt || context.dc.config.writing) return;
  setRequestsDcState(context, { nextLoadAt: now.mono + RETRY_MS });
  // A member that hears an existing cluster leaves the view.
  if (isListening(state) || now.mono < context.dc.installedAt + LISTEN_MS) return;
  if (!allNodesHaveFile(state)) {
    if (context.dc.requests.diskRound) setRequestsDcState(context, { diskRound: undefined });
    return;
  }
  if (!testFirstDisks(context, content.digest, content.configuration) || !canLoadNodeFile(context)) return;
  const membership = withArbitration(context, content);
  const refusal =
    membership?.kind === "refused" ? membership : checkConfiguration(context, content.configuration, content.secrets);
  if (refusal) {
    context.trace("error", "config.file-refused", {}, `cannot load quorate.yaml: ${refusal.message}`);
    refuseFile(context, publicText`was refused by the cluster; the log of ${context.self} has the reason`);
    return;
  }
  // One revision is enough, even though it changes protection: without a configuration, no node runs anything.
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, cause("first-configuration", [], "load the first configuration from quorate.yaml")),
    configuration: content.configuration,
    ...(content.secrets && { secrets: content.secrets }),
    ...(membership?.kind === "edited" && { membership: membership.config }),
    applied: updateRecord(NODE_FILE, undefined, content, now.wall),
  };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", revision, message: "" }));
  journalTestMessage(context, content.configuration);
}

/**
 * Adds the file's etcd and tickets, if it has any. No vote changes, because the file's quorum options apply already. The
 * file and the time tell this cluster from others of its name.
 */
function withArbitration(
  { state, now }: StepContext,
  { arbitration, digest }: FileContent,
): MembershipEditResult | undefined {
  const membership = currentMembershipConfig(state);
  const clusterId = `${digest}-${Math.floor(now.wall)}`;
  return arbitration && applyMembershipEdits(membership, arbitrationEdits(membership, arbitration, clusterId));
}

/** Returns the monotonic time of the next attempt to load the first configuration, or Infinity if none is due. */
export function firstConfigurationDeadline(state: NodeState, steppedAt: number): number {
  const dueAt = state.dc?.requests.nextLoadAt ?? 0;
  return dueAt > steppedAt && awaitsFirstConfiguration(state) ? dueAt : Number.POSITIVE_INFINITY;
}
