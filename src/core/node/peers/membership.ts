/** The only writer of the membership state machine's state. */

import { stepMembership } from "../../cluster/membership/membership.js";
import type { MembershipEffect, MembershipInput } from "../../cluster/membership/state.js";
import type { StepContext } from "./state.js";
import { setSharedState, untrackedSharedState } from "./writer.js";

/** Steps the state machine and returns its effects, which the caller must carry out (node/view-changes.ts). */
export function applyMembershipInput(context: StepContext, input: MembershipInput): readonly MembershipEffect[] {
  const { state, effects } = stepMembership(context.state.membership, input, context.now.mono);
  untrackedSharedState(context).membership = state;
  return effects;
}

/** Ends wait_for_all on this node. */
export function markAllSeen(context: StepContext): void {
  setSharedState(context, {
    membership: stepMembership(context.state.membership, { kind: "all-seen" }, context.now.mono).state,
  });
}

/** Leaves the membership without notifying the peers, for a node that may still run resources. */
export function leaveSilently(context: StepContext): void {
  setSharedState(context, {
    membership: stepMembership(context.state.membership, { kind: "leave" }, context.now.mono).state,
  });
}
