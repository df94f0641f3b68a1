/** The journal as one line for each change: an incident with its outcome, or a command that led to no incident. */
import { isBookkeeping } from "../core/journal/bookkeeping.js";
import type { JournalEntry } from "../core/journal/entry.js";
import { groupEntries } from "./incidents/grouping.js";
import { findIncidents } from "./incidents/incidents.js";
import { appendOutcome } from "./incidents/outcome-text.js";
import { describeEntry, type EntryDescription, type FindEntry } from "./text/journal-entries.js";

export interface Change extends EntryDescription {
  /** Milliseconds since 1970. */
  readonly time: number;
}

const STYLES = { info: undefined, warning: "warning", critical: "bad" } as const;

/**
 * Returns the incidents and other changes in the journal, oldest first. `now` is in milliseconds since 1970. The
 * details of an incident are its journal entries.
 */
export function findChanges(entries: readonly JournalEntry[], findEntry: FindEntry, now: number): Change[] {
  const incidents = findIncidents(entries).map((incident): Change => {
    const { time, summary, severity, events } = incident;
    const text = appendOutcome(summary, incident, now);
    const style = STYLES[severity];
    return { time, text, ...(style && { style }), details: events.map((event) => event.text) };
  });
  const grouped = new Set(groupEntries(entries).flatMap((group) => group.entries));
  const others = entries.filter((entry) => entry.event.kind === "retry" || (!grouped.has(entry) && isChange(entry)));
  const changes = [
    ...incidents.reverse(),
    ...others.map((entry) => ({ ...describeEntry(entry, findEntry), time: entry.time })),
  ];
  return changes.sort((a, b) => a.time - b.time);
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
