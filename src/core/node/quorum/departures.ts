/** Applies cluster/quorum/stranded-members.ts to the DC's state. */
import { memberNames } from "../../cluster/membership/view.js";
import { strandedMembers } from "../../cluster/quorum/stranded-members.js";
import type { NodeName } from "../../model/names.js";
import { currentMembershipConfig, isQuorate } from "../context/queries.js";
import type { StepContext } from "./state.js";

/** Returns the members with an armed watchdog that have quorum now, but not without `leaving`. */
export function strandedBy(
  { state, dc }: StepContext,
  leaving: readonly NodeName[],
  witnessVotes: number,
): readonly NodeName[] {
  if (leaving.length === 0 || !isQuorate(state)) return [];
  return strandedMembers({
    members: memberNames(dc.view),
    leaving,
    status: state.status,
    config: currentMembershipConfig(state),
    witnessVotes,
  });
}
