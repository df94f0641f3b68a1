/**
 * Groups journal entries into incidents, such as the loss of a node with its fencing and the resulting failover. The
 * event pane of crm_mon and the dashboard's timeline show them. Incidents are plain JSON data.
 */

import { entryKey, formatEntryId, type JournalEntry } from "../../core/journal/entry.js";
import { describeEntry, type FindEntry } from "../text/journal-entries.js";
import { findOutages } from "./availability.js";
import { groupEntries } from "./grouping.js";
import type { EntryGroup, Incident, IncidentEvent, NameOf } from "./incident.js";
import { assignOutages, outageIncidents, withBackendCause, withOutages } from "./outages.js";
import { findPhases } from "./phases.js";
import { describeRollout } from "./rollouts.js";
import { type IncidentScope, isInScope, narrowToScope } from "./scope.js";
import { type Summary, summarize } from "./summary.js";

export type { Incident } from "./incident.js";

const MAX_EVENTS = 30;

/**
 * Returns the incidents, newest first. `entries` must be in journal order. Attribute updates, probes and commands that
 * changed no resource belong to no incident. With `scope`, the incidents and their outages are those of one service.
 */
export function findIncidents(
  entries: readonly JournalEntry[],
  scope?: IncidentScope,
  nameOf: NameOf = (id) => id,
): Incident[] {
  const byId = new Map(entries.map((entry) => [entryKey(entry.id), entry]));
  const findEntry: FindEntry = (id) => byId.get(entryKey(id));
  const groups = groupEntries(entries);
  const ownOutages = findOutages(entries).outages.filter(({ service }) => !scope || scope.ids.includes(service));
  const { byGroup, unexplained } = assignOutages(groups, ownOutages);
  const ownGroups = groups.filter((group) => !scope || byGroup.has(group) || isInScope(group, scope, entries));
  const incidents = ownGroups.map((group) => {
    const outages = byGroup.get(group) ?? [];
    const incident = toIncident(
      scope ? narrowToScope(group, scope) : group,
      findEntry,
      entries,
      outages.length > 0,
      nameOf,
    );
    return withOutages(withBackendCause(incident, outages, nameOf), outages);
  });
  // The journal's order is independent of the nodes' clocks, so only the incidents without entries are placed by time.
  for (const outage of outageIncidents(unexplained, nameOf))
    incidents.splice(incidents.findLastIndex(({ time }) => time <= outage.time) + 1, 0, outage);
  return incidents.reverse();
}

function toIncident(
  group: EntryGroup,
  findEntry: FindEntry,
  journal: readonly JournalEntry[],
  hasOutage: boolean,
  nameOf: NameOf,
): Incident {
  const { first, kind, entries } = group;
  const rollout = kind === "rollout" ? describeRollout(group) : undefined;
  const phases = rollout?.phases ?? findPhases(group);
  const time = Math.min(first.time, ...phases.map(({ start }) => start));
  const { title, result, severity, outcome, recoveredAt }: Summary =
    rollout ?? summarize(group, phases, findEntry, journal, hasOutage, nameOf);
  // Fencing may end long after a leased address has moved, so the duration ends with the last resource action.
  const actions = phases.filter((phase) => phase.kind !== "fencing" && phase.kind !== "detection");
  const ends = (actions.length > 0 ? actions : phases).flatMap(({ end }) => end ?? []);
  if (group.quorumRegainedAt !== undefined) ends.push(group.quorumRegainedAt);
  if (recoveredAt !== undefined) ends.push(recoveredAt);
  const events = entries.filter(({ event }) => event.kind !== "ordered");
  return {
    id: formatEntryId(first.id),
    kind,
    severity,
    outcome,
    time,
    ...(outcome !== "ongoing" && ends.length > 0 ? { durationMs: Math.max(...ends) - time } : {}),
    title,
    result,
    summary: result ? `${title}; ${result}` : title,
    phases,
    events: events.slice(0, MAX_EVENTS).map((entry) => toEvent(entry, findEntry)),
    omittedEvents: Math.max(0, events.length - MAX_EVENTS),
  };
}

function toEvent(entry: JournalEntry, findEntry: FindEntry): IncidentEvent {
  return { time: entry.time, text: describeEntry(entry, findEntry).text };
}
