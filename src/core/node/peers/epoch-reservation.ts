/**
 * Epochs are on disk before they are used, and mostly long before: RESERVE of them ahead.
 *
 * In: epochs that membership is about to promise or use, those that peers have; writes that have ended.   Out: writes; to
 * membership, that the disk covers an epoch: at once when it did already.
 * Never: an epoch is used that the disk does not cover. What must hold is that a node, started again, refuses all that it
 * may have promised. With a higher epoch on its disk it refuses some more, which costs nothing but numbers.
 * Why ahead: a view is agreed upon in the middle of a failover, and a disk may need seconds for a write. So none of the
 * members' disks is in its way. A node that starts goes above all that its disk covers, and may take the others beyond
 * what theirs do: so they reserve more as soon as they hear of it.
 */
import type { WritePurpose } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { setPeersState } from "./writer.js";

/** Views that one write lasts for; a restart leaves as many numbers out, at most. */
const RESERVE = 16;

type EpochWrite = Extract<WritePurpose, { kind: "epoch" }>;

/** Membership waits until the disk covers it. */
export function coverEpoch(context: StepContext, epoch: number): void {
  const [ticket, write] = writesUnderWay(context).find(([, { epoch: upTo }]) => upTo >= epoch) ?? [];
  if (epoch <= context.state.reservedEpoch) context.covered.push(epoch);
  else if (write) context.setWritePurpose(Number(ticket), { ...write, awaited: [...write.awaited, epoch] });
  else reserve(context, epoch, [epoch]);
  reserveMore(context, epoch);
}

/** Somebody is at that epoch: the next ones will be needed. */
export function reserveMore(context: StepContext, epoch: number): void {
  if (context.state.reservedEpoch - epoch >= RESERVE / 2 || context.now.mono < context.state.reserveRetryAt) return;
  if (writesUnderWay(context).length === 0) reserve(context, epoch, []);
}

function writesUnderWay(context: StepContext): readonly (readonly [string, EpochWrite])[] {
  return Object.entries(context.state.writes).flatMap(([ticket, write]) =>
    write.kind === "epoch" ? [[ticket, write] as const] : [],
  );
}

function reserve(context: StepContext, epoch: number, awaited: readonly number[]): void {
  const upTo = epoch + RESERVE;
  context.persist({ kind: "epoch", epoch: upTo }, { kind: "epoch", epoch: upTo, awaited });
}

/** What membership waits for. */
export function epochsWritten(
  context: StepContext,
  { epoch, awaited }: EpochWrite,
  error: string | undefined,
): readonly number[] {
  if (error === undefined) setPeersState(context, { reservedEpoch: Math.max(context.state.reservedEpoch, epoch) });
  else setPeersState(context, { reserveRetryAt: context.now.mono + context.state.settings.tokenMs });
  return awaited;
}
