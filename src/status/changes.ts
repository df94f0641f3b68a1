/** The journal as one line for each change: an incident with its outcome, or a command that led to no incident. */
import { isBookkeeping } from "../core/journal/bookkeeping.js";
import type { JournalEntry } from "../core/journal/entry.js";
import { groupIncidents } from "./incidents/incidents.js";
import { appendOutcome } from "./incidents/outcome-text.js";
import { clockShiftAt, onSteadyClock, steadyPresent } from "./incidents/timeline.js";
import { describeEntry, type EntryDescription, entryFinder } from "./text/journal-entries.js";

export interface Change extends EntryDescription {
  /** Milliseconds since 1970. */
  readonly time: number;
}

const STYLES = { info: undefined, warning: "warning", critical: "bad" } as const;

/**
 * Returns the incidents and other changes in the journal, oldest first. `now` is in milliseconds since 1970. The
 * details of an incident are its journal entries.
 */
export function findChanges(journal: readonly JournalEntry[], now: number): Change[] {
  const entries = onSteadyClock(journal);
  const incidents = groupIncidents(entries);
  const changes = incidents.map(({ incident }): Change => {
    const { time, summary, severity, events } = incident;
    const text = appendOutcome(summary, incident, steadyPresent(entries, now));
    const style = STYLES[severity];
    return { time, text, ...(style && { style }), details: events.map((event) => event.text) };
  });
  const grouped = new Set(incidents.flatMap(({ group }) => group?.entries ?? []));
  const findEntry = entryFinder(entries);
  for (const entry of entries)
    if (entry.event.kind === "retry" || (!grouped.has(entry) && isChange(entry)))
      changes.push({ ...describeEntry(entry, findEntry), time: entry.time });
  changes.sort((a, b) => a.time - b.time);
  return changes.map((change) => ({ ...change, time: change.time + clockShiftAt(entries, change.time) }));
}

/**
 * Returns whether the entry is listed as a change of its own. Unless it is orphaned, a revision only repeats its
 * command, or is the DC's own bookkeeping.
 */
function isChange({ event }: JournalEntry): boolean {
  if (event.kind === "revision") return event.orphaned;
  if (event.kind !== "command") return false;
  const isTrial = event.command.request === "check-resource";
  return event.refused !== undefined || !(isTrial || isBookkeeping(event.command));
}
