/**
 * Members that a later quorum might not know of: what took them in, or keeps them, is not on enough disks yet.
 *
 * In: the newest revision, what each member has on its disk.   Out: who gets nothing to run yet (controller/scheduler-input.ts).
 * Why: a quorum that does not know a node neither asks nor fences it, and starts elsewhere what runs there.
 * - Who is being removed and was started again: somebody who is not here may have the last step of the removal on disk.
 * - Who was added and has no vote that counts yet: its vote counts when every member has written that it is there
 *   (config/reconfiguration.ts). Before, a member with a slow disk may know of it from the others only.
 * Scenarios: test/scenario/reconfiguration/remove-node-returns-uncommitted.scn, add-node-uncommitted.scn
 */

import { findRevision } from "../../cib/history.js";
import type { MembershipConfig } from "../../cib/membership-config.js";
import { compareVersions, type Revision } from "../../cib/revision.js";
import { memberNames } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { sumVotes } from "../../quorum/quorum.js";
import { layoutInForce, nodesToRemove } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { diskOf } from "../replication/history-sync.js";
import { setQuorumDcState } from "./writer.js";

/** Before a decision. */
export function passOver(context: StepContext): void {
  const passedOver = forgettableNodes(context);
  const news = passedOver.filter((node) => !context.dc.uncommittedMembers.includes(node));
  if (news.length > 0)
    context.trace(
      "warn",
      "dc.uncommitted-members",
      { nodes: news },
      `${news.join(" ")} gets nothing to run yet: not every disk knows it`,
    );
  setQuorumDcState(context, { uncommittedMembers: passedOver });
}

export function forgettableNodes(context: StepContext): readonly NodeName[] {
  const { revision, view } = context.dc;
  const leaving = nodesToRemove(revision).map(([node]) => node);
  const settled = revision.layoutBefore ?? layoutOf(context, revision);
  return memberNames(view).filter((node) => {
    return leaving.includes(node) || (sumVotes([node], settled) === 0 && !isOnEveryDisk(context, node));
  });
}

function isOnEveryDisk(context: StepContext, node: NodeName): boolean {
  return memberNames(context.dc.view).every((member) => layoutOnDisk(context, member)?.nodes[node]);
}

/** What that member would go by after a power cut; undefined while this node does not know it. */
function layoutOnDisk(context: StepContext, member: NodeName): MembershipConfig | undefined {
  const newest = [...diskOf(context, member)].sort(compareVersions).at(-1);
  if (!newest) return context.state.settings.layout;
  const revision = findRevision(context.state.revisions, newest);
  return revision && layoutOf(context, revision);
}

function layoutOf({ state }: StepContext, revision: Revision): MembershipConfig {
  return layoutInForce({ revisions: [revision], settings: state.settings });
}

/** After each step: who was passed over by the last decision may be safe by now. */
export function tendForgettable(context: StepContext): void {
  const { uncommittedMembers } = context.dc;
  if (uncommittedMembers.length === 0) return;
  const forgettable = forgettableNodes(context);
  const safe = uncommittedMembers.filter((node) => !forgettable.includes(node));
  if (safe.length === 0) return;
  setQuorumDcState(context, { uncommittedMembers: uncommittedMembers.filter((node) => !safe.includes(node)) });
  context.abortTransition(cause("members-committed", [safe], `every disk knows ${safe.join(" ")} now`));
}
