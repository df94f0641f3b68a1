/**
 * Delays the join for nodes that were added while the DC was in another partition.
 *
 * The DC learns of such nodes only during the join, so they cannot be in its view yet. A node that the other partition
 * saw as a member is probably healthy and about to join. Running the scheduler at once would fence it.
 *
 * Never: the wait lasts longer than one token timeout from the installation of the view. After that, the node is lost
 * like any other.
 * Scenario: test/scenario/reconfiguration/add-node-during-partition.scn
 */
import type { ClusterStatus } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import { sortedKeys } from "../../model/names.js";
import { currentMembershipConfig, newestRevision } from "../context/queries.js";
import type { DcState, NodeState, StepContext } from "./state.js";

export function shouldWaitForNewNodes(
  { state, now }: StepContext,
  dc: DcState,
  replicas: readonly ClusterStatus[],
): boolean {
  if (now.mono >= waitEndsAt(state, dc)) return false;
  const previouslyKnownNodes = currentMembershipConfig({
    revisions: [dc.replication.revision],
    settings: state.settings,
  }).nodes;
  const members = memberNames(dc.view);
  const newNodes = sortedKeys(currentMembershipConfig(state).nodes).filter(
    (node) => !previouslyKnownNodes[node] && !members.includes(node),
  );
  return newNodes.some((node) => replicas.some((replica) => replica.nodes[node]?.state === "member"));
}

/** Returns the monotonic time at which the wait for new nodes ends, or Infinity if the DC is not waiting. */
export function newNodeWaitDeadline(state: NodeState, dc: DcState, steppedAt: number): number {
  const hasFetchedRevision = dc.phase === "gathering" && dc.replication.revision !== newestRevision(state);
  const deadline = waitEndsAt(state, dc);
  return hasFetchedRevision && deadline > steppedAt ? deadline : Number.POSITIVE_INFINITY;
}

function waitEndsAt({ settings }: NodeState, { installedAt }: DcState): number {
  return installedAt + settings.tokenMs;
}
