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
import { memberNames } from "../../membership/view.js";
import { sortedKeys } from "../../model/names.js";
import { layoutInForce, newestRevision } from "../context/queries.js";
import type { DcState, NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";

export function awaitsNewcomers({ state, now }: StepContext, dc: DcState, tables: readonly ClusterStatus[]): boolean {
  if (now.mono >= meetingEnds(state, dc)) return false;
  const known = layoutInForce({ revisions: [dc.revision], settings: state.settings }).nodes;
  const members = memberNames(dc.view);
  const newcomers = sortedKeys(layoutInForce(state).nodes).filter((node) => !known[node] && !members.includes(node));
  return newcomers.some((node) => tables.some((table) => table.nodes[node]?.state === "member"));
}

/** Monotonic time at which the wait ends; Infinity if the DC is not waiting. */
export function newcomersDeadline(state: NodeState, dc: DcState, steppedAt: number): number {
  const meets = dc.phase === "gathering" && dc.revision !== newestRevision(state);
  const ends = meetingEnds(state, dc);
  return meets && ends > steppedAt ? ends : Number.POSITIVE_INFINITY;
}

function meetingEnds({ settings }: NodeState, { installedAt }: DcState): number {
  return installedAt + settings.tokenMs;
}
