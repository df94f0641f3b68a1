/** Converts between the times of day in the journal and the cluster's steady clock (core/node/journal/clock.ts). */
import { type JournalEntry, steadyTime } from "../../core/journal/entry.js";
import type { ServingPeriod } from "../../core/journal/event.js";
import { memoize } from "../../core/model/records.js";

/** Returns the entries with their times by the steady clock. The other modules of this folder expect these. */
export const onSteadyClock = memoize((journal: readonly JournalEntry[]): readonly JournalEntry[] => {
  const starts = new Map<string, number>();
  return journal.map((entry) => {
    const { node, event, clockShiftMs = 0 } = entry;
    const time = steadyTime(entry);
    const convert = (past: number) => Math.min(time, past - clockShiftMs);
    const convertPeriod = ({ end, ...period }: ServingPeriod): ServingPeriod => {
      // Later reports repeat the start as it was recorded, even if the clock has been set since.
      const since = starts.getOrInsert(`${node} ${period.service} ${period.since}`, convert(period.since));
      return { ...period, since, ...(end && { end: { ...end, time: Math.max(since, convert(end.time)) } }) };
    };
    if (event.kind === "serving")
      return { ...entry, time, event: { ...event, periods: event.periods.map(convertPeriod) } };
    if (event.kind === "check") return { ...entry, time, event: { ...event, since: convert(event.since) } };
    if (event.kind !== "decided" || event.leasesExpiredAt === undefined) return { ...entry, time };
    return { ...entry, time, event: { ...event, leasesExpiredAt: convert(event.leasesExpiredAt) } };
  });
});

/** Returns how far the DC's time of day was ahead of the steady clock at `time`, or else at its last entry. */
export function clockShiftAt(entries: readonly JournalEntry[], time = Number.POSITIVE_INFINITY): number {
  const isOfDc = ({ id, node }: JournalEntry) => node === id.view.node;
  return (entries.find((entry) => entry.time >= time && isOfDc(entry)) ?? entries.findLast(isOfDc))?.clockShiftMs ?? 0;
}

/** Returns the present by the steady clock. `now` is the time of day, which may have been set since the last entry. */
export function steadyPresent(entries: readonly JournalEntry[], now: number): number {
  return Math.max(now - clockShiftAt(entries), entries.at(-1)?.time ?? 0);
}
