/** The JSON documents that the API derives from a snapshot. */
import { entryKey, formatEntryId } from "../core/journal/entry.js";
import { findAvailability } from "../status/incidents/availability.js";
import { findIncidents } from "../status/incidents/incidents.js";
import { describeEntry } from "../status/text/journal-entries.js";
import type { Snapshot } from "./snapshot.js";

export function incidentsOf(snapshot: Snapshot) {
  return snapshot.cached("incidents", () => findIncidents(snapshot.journal));
}

export function availabilityOf({ journal, time }: Snapshot) {
  return findAvailability(journal, time);
}

/** Returns the journal's entries as the API's events, oldest first. */
export function eventsOf(snapshot: Snapshot) {
  return snapshot.cached("events", () => {
    const entries = new Map(snapshot.journal.map((entry) => [entryKey(entry.id), entry]));
    return snapshot.journal.map((entry) => {
      const { text, details } = describeEntry(entry, (id) => entries.get(entryKey(id)));
      return {
        id: formatEntryId(entry.id),
        cause: entry.cause ? formatEntryId(entry.cause) : null,
        time: new Date(entry.time).toISOString(),
        node: entry.node,
        kind: entry.event.kind,
        text,
        details,
      };
    });
  });
}
