/** Read-only queries on the node state that most subsystems need. */

import type { MembershipConfig, MembershipNode } from "../../cib/membership-config.js";
import type { Revision } from "../../cib/revision.js";
import type { QuorumStatus } from "../../cib/status.js";
import { actingView } from "../../membership/membership.js";
import { invariant } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { sameViewId } from "../../model/view-id.js";
import type { NodeState } from "./state.js";

/** Of the newest revision; that of quorate.yaml while none has one. */
export function layoutInForce(state: Pick<NodeState, "revisions" | "settings">): MembershipConfig {
  return newestRevision(state).layout ?? state.settings.layout;
}

/**
 * By this one a node hears and is heard. Who is being removed is in it, without a vote, until that cannot be taken back any more: it may have come
 * back meanwhile, out of sight of whoever removes it.
 */
export function layoutToFollow(state: Pick<NodeState, "revisions" | "settings">): MembershipConfig {
  const layout = layoutInForce(state);
  const leaving = nodesToRemove(newestRevision(state)).map(([node, facts]) => [node, { ...facts, votes: 0 }] as const);
  return leaving.length === 0 ? layout : { ...layout, nodes: { ...layout.nodes, ...Object.fromEntries(leaving) } };
}

/** By a change of the nodes that is half done. */
export function nodesToRemove({ layout, layoutBefore }: Revision): readonly (readonly [NodeName, MembershipNode])[] {
  return Object.entries(layoutBefore?.nodes ?? {}).filter(([node]) => !layout?.nodes[node]);
}

export function newestRevision(state: Pick<NodeState, "revisions">): Revision {
  const newest = state.revisions.at(-1);
  invariant(newest, "there is always a revision in force");
  return newest;
}

/** What holds for this node now; undefined while nothing does. */
export function quorumWord(state: Pick<NodeState, "membership" | "status">): QuorumStatus | undefined {
  const { quorum } = state.status;
  return quorum && sameViewId(actingView(state.membership)?.id, quorum.view) ? quorum : undefined;
}

export function isQuorate(state: Pick<NodeState, "membership" | "status">): boolean {
  return quorumWord(state)?.quorate ?? false;
}
