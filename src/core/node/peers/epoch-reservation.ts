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
export const RESERVE = 16;

type EpochWrite = Extract<WritePurpose, { kind: "epoch" }>;

/** Membership waits until the disk covers it. */
export function coverEpoch(turn: StepContext, epoch: number): void {
  const [ticket, write] = writesUnderWay(turn).find(([, { epoch: upTo }]) => upTo >= epoch) ?? [];
  if (epoch <= turn.state.reserved) turn.covered.push(epoch);
  else if (write) turn.setWritePurpose(Number(ticket), { ...write, awaited: [...write.awaited, epoch] });
  else reserve(turn, epoch, [epoch]);
  reserveMore(turn, epoch);
}

/** Somebody is at that epoch: the next ones will be needed. */
export function reserveMore(turn: StepContext, epoch: number): void {
  if (turn.state.reserved - epoch >= RESERVE / 2 || turn.now.mono < turn.state.reserveAfter) return;
  if (writesUnderWay(turn).length === 0) reserve(turn, epoch, []);
}

function writesUnderWay(turn: StepContext): readonly (readonly [string, EpochWrite])[] {
  return Object.entries(turn.state.writes).flatMap(([ticket, write]) =>
    write.kind === "epoch" ? [[ticket, write] as const] : [],
  );
}

function reserve(turn: StepContext, epoch: number, awaited: readonly number[]): void {
  const upTo = epoch + RESERVE;
  turn.persist({ kind: "epoch", epoch: upTo }, { kind: "epoch", epoch: upTo, awaited });
}

/** What membership waits for. */
export function epochsWritten(
  turn: StepContext,
  { epoch, awaited }: EpochWrite,
  error: string | undefined,
): readonly number[] {
  if (error === undefined) setPeersState(turn, { reserved: Math.max(turn.state.reserved, epoch) });
  else setPeersState(turn, { reserveAfter: turn.now.mono + turn.state.settings.tokenMs });
  return awaited;
}
