/**
 * A view: a numbered agreement on who is a member. Two nodes that installed the same view id agree on its members.
 */
import type { NodeName } from "../model/names.js";
import type { ViewId } from "../model/view-id.js";

export interface Member {
  readonly node: NodeName;
  /** Grows with every start of that node's daemon: a restarted daemon is another member. */
  readonly incarnation: number;
}

export interface View {
  readonly id: ViewId;
  /** Sorted by name. */
  readonly members: readonly Member[];
}

export function memberNames(view: View | undefined): readonly NodeName[] {
  return view ? view.members.map((member) => member.node) : [];
}
