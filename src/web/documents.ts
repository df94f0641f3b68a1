/** The JSON documents that the API derives from a snapshot. */
import { expandResourceName, nameInStatement } from "../core/cib/setups/resource-names.js";
import { entryKey, formatEntryId } from "../core/journal/entry.js";
import { findAvailability } from "../status/incidents/availability.js";
import { findIncidents } from "../status/incidents/incidents.js";
import { describeEntry } from "../status/text/journal-entries.js";
import type { NamedAvailability } from "./schemas.js";
import type { Snapshot } from "./snapshot.js";

export function incidentsOf(snapshot: Snapshot) {
  return snapshot.cached("incidents", () =>
    findIncidents(snapshot.journal, undefined, (id) => serviceName(snapshot, id)),
  );
}

/** Omits the services that have been removed. */
export function availabilityOf(snapshot: Snapshot): NamedAvailability[] {
  return findAvailability(snapshot.journal, snapshot.time)
    .filter(({ service }) => snapshot.model.view.settings.resourcesById.has(service))
    .map((each) => ({ ...each, name: serviceName(snapshot, each.service) }));
}

/** Returns the name of a set-up for its address, and otherwise the id. */
function serviceName({ state: { revision } }: Snapshot, id: string): string {
  const name = nameInStatement(revision.configuration, id);
  return expandResourceName(revision.configuration, name, "service").includes(id) ? name : id;
}

/** Returns the journal's entries as the API's events, oldest first. */
export function eventsOf(snapshot: Snapshot) {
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
}
