/**
 * Acknowledged broadcast: the DC sends a numbered message to members, and runs a continuation when all have replied.
 *
 * A status change is awaited for as long as the view lasts. A revision write has a timeout, so that one hanging disk
 * cannot block the cluster. A timeout counts as a failed write.
 *
 * Never: a continuation runs before every recipient has either applied the message or is known to have failed,
 * except through `takeContinuation`.
 */

import type { NodeConditions } from "../../cib/health/conditions.js";
import { conditionsChange, type StatusChange } from "../../cib/status-changes.js";
import { memberNames, type View } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { Continuation } from "../context/continuation.js";
import { addStoredVersion } from "./member-stores.js";
import type { DcState, PendingBroadcast, StepContext } from "./state.js";
import { applyStatusChanges } from "./status-replica.js";
import { setReplicationDcState } from "./writer.js";

/** Far longer than a healthy disk needs. This is the longest that a command waits for one write. */
const WRITE_TIMEOUT_MS = 10_000;

/** The write timeout during a join, in token timeouts. It can be short because other disks have the revision. */
const JOIN_WRITE_TIMEOUT_TOKENS = 0.5;
/** A disk is no faster with a short token. */
const MIN_JOIN_WRITE_TIMEOUT_MS = 500;

type BroadcastKind = "snapshot" | "change-status" | "write-revision" | "recovered";
type BroadcastBody = {
  [K in BroadcastKind]: Omit<Extract<PeerMessage, { kind: K }>, "view" | "number">;
}[BroadcastKind];

/** Sends `body` to the members in `to`. `continuation` runs when each of them has acknowledged it or failed. */
export function replicate(
  context: StepContext,
  to: readonly NodeName[],
  body: BroadcastBody,
  continuation: Continuation,
): void {
  const sequence = context.dc.replication.nextSequence;
  const pending: PendingBroadcast = {
    members: to,
    error: "",
    sentAt: context.now.mono,
    then: continuation,
    ...writeTimeout(context, body, continuation),
  };
  setReplicationDcState(context, {
    nextSequence: sequence + 1,
    pendingBroadcasts: { ...context.dc.replication.pendingBroadcasts, [sequence]: pending },
  });
  context.send(to, { ...body, view: context.dc.view.id, number: sequence });
}

function writeTimeout(
  context: StepContext,
  body: BroadcastBody,
  continuation: Continuation,
): Pick<PendingBroadcast, "revision" | "timeout"> {
  if (body.kind !== "write-revision") return {};
  const joinMs = Math.max(MIN_JOIN_WRITE_TIMEOUT_MS, JOIN_WRITE_TIMEOUT_TOKENS * context.state.settings.tokenMs);
  const timeoutMs = continuation.kind === "join" ? joinMs : WRITE_TIMEOUT_MS;
  return { revision: body.revision.version, timeout: { forMs: timeoutMs, until: context.now.mono + timeoutMs } };
}

/** Broadcasts status changes. The DC applies them at once, because its next scheduler run depends on them. */
export function changeStatus(context: StepContext, changes: readonly StatusChange[], continuation: Continuation): void {
  if (changes.length === 0 && continuation.kind === "nothing") return;
  applyStatusChanges(context, changes);
  replicate(context, memberNames(context.dc.view), { kind: "change-status", changes }, continuation);
}

/** Replaces one condition of a node, and returns whether it has changed. An empty one equals an absent one. */
export function setCondition<Kind extends keyof NodeConditions>(
  context: StepContext,
  node: NodeName,
  kind: Kind,
  value: NodeConditions[Kind],
): boolean {
  const { status } = context.state;
  const stored = status.nodes[node]?.conditions?.[kind];
  const isEmpty = typeof value === "object" && Object.keys(value).length === 0;
  if (deepEqual(stored, value) || (stored === undefined && isEmpty)) return false;
  changeStatus(context, [conditionsChange(status, node, { [kind]: value })], { kind: "nothing" });
  return true;
}

/**
 * Applies and replicates the changes, like `changeStatus` without a continuation. Results that follow each other in one
 * step share a broadcast.
 */
export function broadcastResult(context: StepContext, changes: readonly StatusChange[]): void {
  const last = context.lastUnhandledMessage();
  if (last?.kind === "change-status" && [...last.changes, ...changes].every(({ kind }) => kind === "operation")) {
    applyStatusChanges(context, changes);
    context.replaceLastMessage({ ...last, changes: [...last.changes, ...changes] });
  } else changeStatus(context, changes, { kind: "nothing" });
}

/** Records an acknowledgement. After the last one, returns the continuation and the first error ("" if none). */
export function recordAcknowledgement(
  context: StepContext,
  from: NodeName,
  sequence: number,
  error: string,
): { readonly then: Continuation; readonly error: string } | undefined {
  const pending = context.dc.replication.pendingBroadcasts[sequence];
  if (!pending) return undefined;
  if (pending.revision && error === "") addStoredVersion(context, from, pending.revision);
  const members = pending.members.filter((node) => node !== from);
  const firstError =
    pending.error || (error && traceCause(context, cause("write-failed", [from], `${from}: ${error}`)));
  if (members.length > 0) {
    setReplicationDcState(context, {
      pendingBroadcasts: {
        ...context.dc.replication.pendingBroadcasts,
        [sequence]: { ...pending, members, error: firstError },
      },
    });
    return undefined;
  }
  const { [sequence]: _completed, ...others } = context.dc.replication.pendingBroadcasts;
  setReplicationDcState(context, { pendingBroadcasts: others });
  return { then: pending.then, error: firstError };
}

/** Returns the continuation for the caller to run now. The missing acknowledgements remain pending. */
export function takeContinuation(context: StepContext, sequence: number, pending: PendingBroadcast): Continuation {
  const { pendingBroadcasts } = context.dc.replication;
  setReplicationDcState(context, {
    pendingBroadcasts: { ...pendingBroadcasts, [sequence]: { ...pending, then: { kind: "nothing" } } },
  });
  return pending.then;
}

/** Returns the monotonic time at which the first pending revision write times out, or Infinity if there is none. */
export function replicationDeadline(pendingBroadcasts: DcState["replication"]["pendingBroadcasts"]): number {
  let deadline = Number.POSITIVE_INFINITY;
  for (const sequence in pendingBroadcasts)
    deadline = Math.min(deadline, pendingBroadcasts[sequence]?.timeout?.until ?? deadline);
  return deadline;
}

/** Returns a failed acknowledgement for each member whose revision write has timed out. */
export function overdueWrites(
  context: StepContext,
  isUndelivered: (node: NodeName) => boolean,
): readonly { readonly from: NodeName; readonly number: number; readonly error: string }[] {
  if (replicationDeadline(context.dc.replication.pendingBroadcasts) > context.now.mono) return [];
  return Object.entries(context.dc.replication.pendingBroadcasts).flatMap(([sequence, { members, timeout }]) => {
    if (!timeout || timeout.until > context.now.mono) return [];
    return members.map((from) => {
      const late = isUndelivered(from) ? "the transfer over the network" : "disk write";
      return { from, number: Number(sequence), error: `${late} timed out after ${formatDuration(timeout.forMs)}` };
    });
  });
}

/** Acknowledges a broadcast of the DC, unless its view has ended. `error` is "" on success. */
export function acknowledge(
  context: StepContext,
  message: { view: View["id"]; number: number },
  error: string,
  isInDoubt = false,
): void {
  if (!context.isActiveView(message.view)) return;
  context.send([message.view.node], {
    kind: "acknowledge",
    view: message.view,
    number: message.number,
    error,
    ...(isInDoubt && { isInDoubt }),
  });
}
