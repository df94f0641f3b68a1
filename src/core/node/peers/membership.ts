/** The only writer of the membership state machine's state. */

import { stepMembership } from "../../membership/membership.js";
import type { MembershipEffect, MembershipInput } from "../../membership/state.js";
import type { StepContext } from "../context/step-context.js";
import { setPeersState, untrackedPeersState } from "./writer.js";

/** Steps the state machine and returns its effects, which the caller must carry out (node/view-changes.ts). */
export function applyMembershipInput(turn: StepContext, input: MembershipInput): readonly MembershipEffect[] {
  const { state, effects } = stepMembership(turn.state.membership, input, turn.now.mono);
  untrackedPeersState(turn).membership = state;
  return effects;
}

/** Ends wait_for_all on this node. */
export function markAllSeen(turn: StepContext): void {
  setPeersState(turn, { membership: stepMembership(turn.state.membership, { kind: "all-seen" }, turn.now.mono).state });
}

/** Leaves the membership without notifying the peers, for a node that may still run resources. */
export function leaveSilently(turn: StepContext): void {
  setPeersState(turn, { membership: stepMembership(turn.state.membership, { kind: "leave" }, turn.now.mono).state });
}
