/**
 * Finds members whose admission is not yet on enough disks. The scheduler treats them as in standby
 * (controller/scheduler-input.ts).
 *
 * A later quorum that does not know such a node would neither probe nor fence it, and would start its resources a
 * second time. There are three cases:
 * - The node was confirmed as off when quorum was forced. A survivor that restarts would still count it as off.
 * - The node was restarted during its removal. An absent node may have the final revision of the removal on disk.
 * - The node was added and has no effective vote yet. Its vote counts once every member has stored its admission
 *   (config/reconfiguration.ts). Until then, a member with a slow disk may know of it only in memory.
 *
 * Scenarios: test/scenario/reconfiguration/remove-node-returns-uncommitted.scn, add-node-uncommitted.scn
 */

import { confirmedOffNodes, type MembershipConfig } from "../../cib/membership/membership-config.js";
import { findRevision } from "../../cib/revisions/history.js";
import { compareVersions, type Revision } from "../../cib/revisions/revision.js";
import { memberNames } from "../../cluster/membership/view.js";
import { sumVotes } from "../../cluster/quorum/quorum.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { currentMembershipConfig, nodesToRemove } from "../context/queries.js";
import { storedVersionsOf } from "../replication/history-sync.js";
import type { StepContext } from "./state.js";
import { setQuorumDcState } from "./writer.js";

/** Records the members that the next scheduler run must treat as in standby. */
export function recordUncommittedMembers(context: StepContext): void {
  const uncommitted = findUncommittedMembers(context);
  const added = uncommitted.filter((node) => !context.dc.quorum.uncommittedMembers.includes(node));
  if (added.length > 0)
    context.trace(
      "warn",
      "dc.uncommitted-members",
      { nodes: added },
      `not placing resources on ${added.join(" ")} until every member has stored the membership change`,
    );
  setQuorumDcState(context, { uncommittedMembers: uncommitted });
}

export function findUncommittedMembers(context: StepContext): readonly NodeName[] {
  const { revision } = context.dc.replication;
  const { view } = context.dc;
  const leaving = nodesToRemove(revision).map(([node]) => node);
  const committedConfig = revision.previousMembership ?? membershipConfigOf(context, revision);
  return memberNames(view).filter((node) => {
    if (confirmedOffNodes(committedConfig).includes(node)) return true;
    return leaving.includes(node) || (sumVotes([node], committedConfig) === 0 && !isOnEveryDisk(context, node));
  });
}

function isOnEveryDisk(context: StepContext, node: NodeName): boolean {
  return memberNames(context.dc.view).every((member) => membershipConfigOnDisk(context, member)?.nodes[node]);
}

/**
 * Returns the membership configuration that a member would load after a power failure; undefined if the DC does not
 * know it.
 */
function membershipConfigOnDisk(context: StepContext, member: NodeName): MembershipConfig | undefined {
  const newest = [...storedVersionsOf(context, member)].sort(compareVersions).at(-1);
  if (!newest) return context.state.settings.membership;
  const revision = findRevision(context.state.revisions, newest);
  return revision && membershipConfigOf(context, revision);
}

function membershipConfigOf({ state }: StepContext, revision: Revision): MembershipConfig {
  return currentMembershipConfig({ revisions: [revision], settings: state.settings });
}

/** Aborts the transition once a member that the last scheduler run left in standby is committed. */
export function releaseCommittedMembers(context: StepContext): void {
  const { uncommittedMembers } = context.dc.quorum;
  if (uncommittedMembers.length === 0) return;
  const uncommitted = findUncommittedMembers(context);
  const committed = uncommittedMembers.filter((node) => !uncommitted.includes(node));
  if (committed.length === 0) return;
  setQuorumDcState(context, { uncommittedMembers: uncommittedMembers.filter((node) => !committed.includes(node)) });
  context.abortTransition(cause("members-committed", [committed], `membership of ${committed.join(" ")} committed`));
}
