/**
 * Which peer may send which message. The links only prove that a sender has the cluster key. A node that was evicted,
 * or an earlier incarnation of a member, has the key too and must not change anything.
 */

import { actingView } from "../../cluster/membership/membership.js";
import type { Member, View } from "../../cluster/membership/view.js";
import { sameViewId } from "../../model/view-id.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import { isQuorate } from "../context/queries.js";
import { isRemoved } from "./removal.js";
import { trustsKey } from "./retired-key.js";
import type { NodeState } from "./state.js";

export function isPermittedSender(state: NodeState, sender: Member, message: PeerMessage): boolean {
  if (!Object.hasOwn(state.nodeIds, sender.node)) return false;
  if (sender.node !== state.settings.self && (!trustsKey(state) || isRemoved(state))) return false;
  const isMember = viewHasMember(actingView(state.membership), sender);
  switch (message.kind) {
    // These messages form views, so they must be accepted from non-members. Membership validates them.
    case "propose":
    case "promise":
    case "refuse":
    case "install":
    case "leave":
      return true;
    // A quorate partition informs the nodes outside it, never the reverse.
    case "notify-revision":
    case "unreadable-revision":
      return isMember || !isQuorate(state);
    case "notify-fenced":
      // With two_node, both sides of a partition are quorate.
      return isMember || !isQuorate(state) || state.membershipConfig.quorum.twoNode;
    case "handover-data": {
      // The sender may have installed the next view a moment before this node.
      const { view, attempt } = state.membership;
      return viewHasMember(view, sender) || ("view" in attempt && viewHasMember(attempt.view, sender));
    }
    default:
      return isMember && sameViewId(actingView(state.membership)?.id, message.view);
  }
}

function viewHasMember(view: View | undefined, { node, incarnation }: Member): boolean {
  return view?.members.some((member) => member.node === node && member.incarnation === incarnation) ?? false;
}
