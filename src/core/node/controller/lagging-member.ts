/**
 * Lets operations, and the attribute changes of their agents, proceed without one member that is late in acknowledging
 * status changes. That member stays in the view, and catches up at its own pace. If it runs the operation, it still
 * gets the pending record first, since messages arrive in order.
 *
 * Never: the DC proceeds unless the members that have acknowledged are quorate by themselves. Every later quorate view
 * therefore includes one of them, or has to fence them (docs/internals/safety.md).
 */

import { migrationEndpoints } from "../../cib/operations/operation-result.js";
import { overdueAfterMs, silenceMs } from "../../cluster/membership/state.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { replyToClient } from "../context/reply.js";
import { hasQuorum } from "../quorum/quorum-status.js";
import { takeContinuation } from "../replication/broadcast.js";
import type { PendingBroadcast } from "../replication/state.js";
import { sendOperations } from "./dispatch.js";
import type { StepContext } from "./state.js";

/** Linux's minimum retransmission timeout. While a member lags by more, no further step waits for it at all. */
const LAG_MS: Millis = 200;

export function needsOnlyQuorum({ then }: PendingBroadcast): boolean {
  return then.kind === "execute" || (then.kind === "reply" && then.isOwnAttribute === true);
}

export function proceedWithoutLaggingMember(context: StepContext): void {
  for (const [sequence, pending] of Object.entries(context.dc.replication.pendingBroadcasts)) {
    const [member = "", ...others] = pending.members;
    if (!needsOnlyQuorum(pending) || others.length > 0) continue;
    if (!isLagging(context, member) || !hasQuorum(context, member) || isMigrationTarget(context, member)) continue;
    const then = takeContinuation(context, Number(sequence), pending);
    if (then.kind === "execute") sendOperations(context, then.calls);
    else if (then.kind === "reply") replyToClient(context, then.to, { kind: "done", message: then.message });
  }
}

/**
 * Returns whether a member has left a broadcast unacknowledged for `LAG_MS` while it still sends heartbeats. A member
 * whose heartbeats have stopped too, or do not show it in this view, is left to membership.
 */
function isLagging({ state: { membership }, dc, now }: StepContext, node: NodeName): boolean {
  const silentMs = silenceMs(membership, node, now.mono);
  if (membership.peers[node]?.outOfViewSince !== Infinity || silentMs >= overdueAfterMs(membership)) return false;
  return Object.values(dc.replication.pendingBroadcasts).some(
    ({ members, timeout, sentAt }) => !timeout && members.includes(node) && now.mono - silentMs - sentAt >= LAG_MS,
  );
}

/**
 * Returns whether the node is the target of a running migration. A migration can make a resource active on its target,
 * which must therefore know of it (cib/operations/migrations.ts).
 */
function isMigrationTarget(context: StepContext, node: NodeName): boolean {
  return context
    .runningActions()
    .some((each) => each.kind === "resource" && migrationEndpoints(each).migrateTarget === node);
}
