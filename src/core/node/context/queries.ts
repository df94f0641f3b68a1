/** Read-only queries on the node state that most subsystems need. */

import { pendingRepairs, withRepairs } from "../../cib/membership/address-repair.js";
import type { MembershipConfig, MembershipNode } from "../../cib/membership/membership-config.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { QuorumStatus } from "../../cib/status.js";
import { actingView } from "../../cluster/membership/membership.js";
import { invariant } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { sameViewId } from "../../model/view-id.js";
import { isAttributeSet } from "../../resources/scheduler/observe/nodes.js";
import type { SharedState } from "./state.js";

/** Returns the membership configuration of the newest revision, or that of quorate.yaml if the revision has none. */
export function currentMembershipConfig(state: Pick<SharedState, "revisions" | "settings">): MembershipConfig {
  return newestRevision(state).membership ?? state.settings.membership;
}

/**
 * Returns the configuration that determines which nodes this node communicates with. A node that is being removed stays
 * in it, without a vote, until the removal is final, because it may have been restarted in another partition.
 */
export function effectiveMembershipConfig(state: Pick<SharedState, "revisions" | "settings">): MembershipConfig {
  const repairs = pendingRepairs(state.settings.addressRepair, state.revisions);
  const config = withRepairs(currentMembershipConfig(state), repairs);
  const leaving = nodesToRemove(newestRevision(state)).map(([node, entry]) => [node, { ...entry, votes: 0 }] as const);
  return leaving.length === 0 ? config : { ...config, nodes: { ...config.nodes, ...Object.fromEntries(leaving) } };
}

/** Returns the nodes that a joint revision removes. Empty for any other revision. */
export function nodesToRemove({
  membership,
  previousMembership,
}: Revision): readonly (readonly [NodeName, MembershipNode])[] {
  return Object.entries(previousMembership?.nodes ?? {}).filter(([node]) => !membership?.nodes[node]);
}

/** Returns false on a new or reinstalled node, until it has a revision. */
export function hasConfiguration(state: Pick<SharedState, "revisions">): boolean {
  return !isEmptyVersion(newestRevision(state).version);
}

export function newestRevision(state: Pick<SharedState, "revisions">): Revision {
  const newest = state.revisions.at(-1);
  invariant(newest, "the revision history must not be empty");
  return newest;
}

/**
 * Returns the DC's quorum result for this node's active view. Undefined without an active view, or until the result
 * arrives.
 */
export function currentQuorum(state: Pick<SharedState, "membership" | "status">): QuorumStatus | undefined {
  const { quorum } = state.status;
  return quorum && sameViewId(actingView(state.membership)?.id, quorum.view) ? quorum : undefined;
}

export function isQuorate(state: Pick<SharedState, "membership" | "status">): boolean {
  return currentQuorum(state)?.quorate ?? false;
}

export function isInMaintenance(state: Pick<SharedState, "revisions" | "status">, node: NodeName): boolean {
  return (
    hasNodeFlag(state, node, "maintenance") || clusterProperty(newestRevision(state).configuration, "maintenance-mode")
  );
}

export function isInStandby(state: Pick<SharedState, "revisions" | "status">, node: NodeName): boolean {
  return hasNodeFlag(state, node, "standby");
}

function hasNodeFlag(
  state: Pick<SharedState, "revisions" | "status">,
  node: NodeName,
  name: "maintenance" | "standby",
): boolean {
  const permanent = effectiveValues(newestRevision(state).configuration.nodes[node]?.attributes);
  return isAttributeSet(state.status.nodes[node]?.attributes[name] ?? permanent[name]);
}
