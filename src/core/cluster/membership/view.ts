/** A view is an agreed, numbered list of members. Nodes that installed the same view id agree on its members. */
import type { NodeName } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";

export interface Member {
  readonly node: NodeName;
  /** Increases with every start of the node's daemon, so a restarted daemon is a different member. */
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
