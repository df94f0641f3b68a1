/**
 * Emits `network-healed` when a node joins the view or a link comes back up.
 *
 * During the outage, neighbours may have learned another location for this node's addresses, or missed that they moved
 * here. The host therefore announces the addresses again.
 */
import { memberNames } from "../../cluster/membership/view.js";
import type { NodeState, StepContext } from "./state.js";

export function detectReconnect(context: StepContext, before: NodeState): void {
  if (hasNewMember(before, context.state) || hasRecoveredLink(before, context.state))
    context.emit({ kind: "network-healed" });
}

function hasNewMember({ membership: before }: NodeState, { membership: after }: NodeState): boolean {
  if (before.view === after.view || !after.view) return false;
  const previousMembers = before.view ? memberNames(before.view) : [];
  return memberNames(after.view).some((name) => !previousMembers.includes(name));
}

function hasRecoveredLink({ peers: { links: before } }: NodeState, { peers: { links: after } }: NodeState): boolean {
  if (before.statuses === after.statuses) return false;
  const wasDown = (peer: string, link: number) =>
    before.statuses.some((old) => old.peer === peer && old.link === link && !old.up);
  return after.statuses.some(({ peer, link, up }) => up && wasDown(peer, link));
}
