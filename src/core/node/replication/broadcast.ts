/**
 * Acknowledged broadcast: the DC sends a numbered message to members, and runs a continuation when all have replied.
 *
 * A status change is awaited for as long as the view lasts. A revision write has a timeout, so that one hanging disk
 * cannot block the cluster. A timeout counts as a failed write.
 *
 * Never: a continuation runs before every recipient has either applied the message or is known to have failed.
 */

import type { StatusChange } from "../../cib/status-changes.js";
import { memberNames, type View } from "../../membership/view.js";
import { formatDuration } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { addStoredVersion } from "./member-stores.js";
import type { Continuation, PendingBroadcast } from "./state.js";
import { followChanges } from "./status-replica.js";
import { setReplicationDcState } from "./writer.js";

/** Far longer than a healthy disk needs. This is the longest that a command waits for one write. */
const WRITE_PATIENCE_MS = 10_000;

/** The write timeout during a join, in token timeouts. It can be short because other disks have the revision. */
const SYNC_PATIENCE = 0.5;

type Numbered = "snapshot" | "change-status" | "write-revision" | "recovered";
type Body = { [K in Numbered]: Omit<Extract<PeerMessage, { kind: K }>, "view" | "number"> }[Numbered];

export function replicate(context: StepContext, to: readonly NodeName[], body: Body, then: Continuation): void {
  const number = context.dc.nextSequence;
  const waiting: PendingBroadcast = { members: to, error: "", then, ...writeTimeout(context, body, then) };
  setReplicationDcState(context, {
    nextSequence: number + 1,
    pendingBroadcasts: { ...context.dc.pendingBroadcasts, [number]: waiting },
  });
  context.send(to, { ...body, view: context.dc.view.id, number });
}

function writeTimeout(
  context: StepContext,
  body: Body,
  then: Continuation,
): Pick<PendingBroadcast, "revision" | "timeout"> {
  if (body.kind !== "write-revision") return {};
  const forMs = then.kind === "synced" ? SYNC_PATIENCE * context.state.settings.tokenMs : WRITE_PATIENCE_MS;
  return { revision: body.revision.version, timeout: { forMs, until: context.now.mono + forMs } };
}

/** Broadcasts status changes. The DC applies them at once, because its next scheduler run depends on them. */
export function changeStatus(context: StepContext, changes: readonly StatusChange[], then: Continuation): void {
  if (changes.length === 0 && then.kind === "nothing") return;
  followChanges(context, changes);
  replicate(context, memberNames(context.dc.view), { kind: "change-status", changes }, then);
}

/** Records an acknowledgement. After the last one, returns the continuation and the first error ("" if none). */
export function acknowledged(
  context: StepContext,
  from: NodeName,
  number: number,
  error: string,
): { readonly then: Continuation; readonly error: string } | undefined {
  const waiting = context.dc.pendingBroadcasts[number];
  if (!waiting) return undefined;
  if (waiting.revision && error === "") addStoredVersion(context, from, waiting.revision);
  const members = waiting.members.filter((node) => node !== from);
  const worst = waiting.error || (error && traceCause(context, cause("write-failed", [from], `${from}: ${error}`)));
  if (members.length > 0) {
    setReplicationDcState(context, {
      pendingBroadcasts: { ...context.dc.pendingBroadcasts, [number]: { ...waiting, members, error: worst } },
    });
    return undefined;
  }
  const { [number]: _answered, ...others } = context.dc.pendingBroadcasts;
  setReplicationDcState(context, { pendingBroadcasts: others });
  return { then: waiting.then, error: worst };
}

/** Monotonic time at which the first pending revision write times out; Infinity if there is none. */
export function replicationDeadline(waiting: DcState["pendingBroadcasts"]): number {
  let deadline = Number.POSITIVE_INFINITY;
  for (const number in waiting) deadline = Math.min(deadline, waiting[number]?.timeout?.until ?? deadline);
  return deadline;
}

/** Returns a failed acknowledgement for each member whose revision write has timed out. */
export function overdueWrites(
  context: StepContext,
): readonly { readonly from: NodeName; readonly number: number; readonly error: string }[] {
  if (replicationDeadline(context.dc.pendingBroadcasts) > context.now.mono) return [];
  return Object.entries(context.dc.pendingBroadcasts).flatMap(([number, { members, timeout: limit }]) => {
    if (!limit || limit.until > context.now.mono) return [];
    const error = `its disk takes longer than ${formatDuration(limit.forMs)}`;
    return members.map((from) => ({ from, number: Number(number), error }));
  });
}

/** Acknowledges a broadcast of the DC, unless its view has ended. `error` is "" on success. */
export function acknowledge(context: StepContext, done: { view: View["id"]; number: number }, error: string): void {
  if (!context.actsIn(done.view)) return;
  context.send([done.view.node], { kind: "acknowledge", view: done.view, number: done.number, error });
}
