/**
 * Nodes of which a DC learns in the moment in which its view comes together: they were added while it was apart.
 *
 * Nobody in the new view could have taken them in, for its coordinator did not know whom to listen to. Who was seen at
 * work in the part that this one has met is likely to be well, and here in a moment: judged at once, it would be shot.
 *
 * In: the layout that the view was made with, the newest one, the tables of the parts.   Out: whether to wait.
 * Never: longer than one token after the view was installed; who has not been heard by then is lost like any other.
 * Scenarios: test/scenario/reconfiguration/add-node-during-partition.scn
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

/** Monotonic. */
export function newcomersDeadline(state: NodeState, dc: DcState, steppedAt: number): number {
  const meets = dc.phase === "gathering" && dc.revision !== newestRevision(state);
  const ends = meetingEnds(state, dc);
  return meets && ends > steppedAt ? ends : Number.POSITIVE_INFINITY;
}

function meetingEnds({ settings }: NodeState, { installedAt }: DcState): number {
  return installedAt + settings.tokenMs;
}
