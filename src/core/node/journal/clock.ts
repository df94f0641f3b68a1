/**
 * The cluster's steady clock, by which readers order the journal and measure durations. It runs with the monotonic
 * clock, so a step of the time of day does not move it. Members keep it equal by following the one that is ahead.
 *
 * Never: a decision of the cluster depends on it.
 */
import type { JournalNote } from "../../journal/entry.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { StepContext } from "./state.js";
import { setJournalState } from "./writer.js";

/** Clocks that are closer than this count as equal. */
const TOLERANCE_MS: Millis = 250;

export function steadyNow({ state, now }: StepContext): number {
  return Math.round(now.mono + state.journal.clockBase);
}

export function timestamp(context: StepContext): Pick<JournalNote, "time" | "clockShiftMs"> {
  const time = context.now.wall;
  const clockShiftMs = time - steadyNow(context);
  return Math.abs(clockShiftMs) < TOLERANCE_MS ? { time } : { time, clockShiftMs };
}

/** A daemon that has had no view yet also goes back, so that a machine with a wrong time does not drag the others along. */
export function followClock(context: StepContext, peer: NodeName, peerTime: number): void {
  const { members } = context.state.journal;
  const aheadMs = peerTime - steadyNow(context);
  const mayLead = members.length === 0 || (aheadMs > 0 && members.some(({ node }) => node === peer));
  if (mayLead && Math.abs(aheadMs) >= TOLERANCE_MS)
    setJournalState(context, { clockBase: peerTime - context.now.mono });
}
