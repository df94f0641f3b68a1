/**
 * The DC's numbered changes: sent to all members of the view, and what follows when all have acknowledged.
 *
 * Never: a continuation runs before every member has what it rests on, or the DC knows that one has not: a change of the
 * status is waited for as long as the view lasts; a revision, which somebody's slow or hanging disk could keep from
 * everybody for ever, is not. A member that did not write it in time counts as one that could not.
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

/** Far more than a disk takes that will be of use again. A command waits that long at the most. */
const WRITE_PATIENCE_MS = 10_000;

/** Tokens for which a new view waits for disks that lack the newest revision: its holders' disks have it already. */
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

/**
 * A change of the status, on its way to every member. The DC has it at once: its next decision rests on it.
 */
export function changeStatus(context: StepContext, changes: readonly StatusChange[], then: Continuation): void {
  if (changes.length === 0 && then.kind === "nothing") return;
  followChanges(context, changes);
  replicate(context, memberNames(context.dc.view), { kind: "change-status", changes }, then);
}

/** Counts an acknowledgement; answers what may follow now, with the first error if a member had one. */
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

/** Monotonic time at which the first of the disks that are waited for has had its time. */
export function replicationDeadline(waiting: DcState["pendingBroadcasts"]): number {
  let deadline = Number.POSITIVE_INFINITY;
  for (const number in waiting) deadline = Math.min(deadline, waiting[number]?.timeout?.until ?? deadline);
  return deadline;
}

/** The members that have not written a revision in time, each as an acknowledgement that says so. */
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

export function acknowledge(context: StepContext, done: { view: View["id"]; number: number }, error: string): void {
  if (!context.actsIn(done.view)) return;
  context.send([done.view.node], { kind: "acknowledge", view: done.view, number: done.number, error });
}
