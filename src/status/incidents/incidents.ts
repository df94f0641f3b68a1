/**
 * Groups journal entries into incidents, such as the loss of a node with its fencing and the resulting failover. The
 * event pane of crm_mon and the dashboard's timeline show them. Incidents are plain JSON data.
 */

import { formatEntryId, type JournalEntry } from "../../core/journal/entry.js";
import { describeEntry, entryFinder, type FindEntry } from "../text/journal-entries.js";
import { findOutages } from "./availability.js";
import { groupEntries } from "./grouping.js";
import type { EntryGroup, Incident, NameOf } from "./incident.js";
import { findCause, outageIncidents, withBackendCause, withOutages } from "./outages.js";
import { findPhases } from "./phases.js";
import { describeRollout } from "./rollouts.js";
import { type IncidentScope, isInScope, narrowToScope } from "./scope.js";
import { type Summary, summarize } from "./summary.js";
import { clockShiftAt, onSteadyClock } from "./timeline.js";

export type { Incident } from "./incident.js";

const MAX_EVENTS = 30;

export interface GroupedIncident {
  readonly incident: Incident;
  /** Absent for an outage that no entry explains. */
  readonly group?: EntryGroup;
}

/**
 * Returns the incidents, newest first. `journal` must be in its own order. Attribute updates, probes and commands that
 * changed no resource belong to no incident. With `scope`, the incidents and their outages are those of one service.
 */
export function findIncidents(journal: readonly JournalEntry[], scope?: IncidentScope, nameOf?: NameOf): Incident[] {
  const entries = onSteadyClock(journal);
  return groupIncidents(entries, scope, nameOf)
    .map(({ incident }) => {
      // The reader measures an incident that lasts against the present time of day.
      const isLasting = incident.outcome === "ongoing" || (incident.outage && incident.outage.state !== "ended");
      return shiftTimes(incident, clockShiftAt(entries, isLasting ? undefined : incident.time));
    })
    .reverse();
}

/** Returns the incidents, oldest first. Their times, and those of `entries`, are by the steady clock. */
export function groupIncidents(
  entries: readonly JournalEntry[],
  scope?: IncidentScope,
  nameOf: NameOf = (id) => id,
): GroupedIncident[] {
  const findEntry = entryFinder(entries);
  const groups = groupEntries(entries);
  const ownOutages = findOutages(entries).outages.filter(({ service }) => !scope || scope.ids.includes(service));
  const byGroup = Map.groupBy(ownOutages, (outage) => findCause(groups, outage));
  const ownGroups = groups.filter((group) => !scope || byGroup.has(group) || isInScope(group, scope, entries));
  const all = ownGroups.map((group): GroupedIncident => {
    const outages = byGroup.get(group) ?? [];
    const narrowed = scope ? narrowToScope(group, scope) : group;
    const incident = toIncident(narrowed, findEntry, entries, outages.length > 0, nameOf);
    return { incident: withOutages(withBackendCause(incident, outages, nameOf), outages), group };
  });
  const unexplained = byGroup.get(undefined) ?? [];
  for (const incident of outageIncidents(unexplained, nameOf))
    all.splice(all.findLastIndex((each) => each.incident.time <= incident.time) + 1, 0, { incident });
  return all;
}

function shiftTimes(incident: Incident, byMs: number): Incident {
  const { time, outage, phases, events } = incident;
  return {
    ...incident,
    time: time + byMs,
    ...(outage && { outage: { ...outage, start: outage.start + byMs } }),
    phases: phases.map(({ start, end, ...phase }) => ({
      ...phase,
      start: start + byMs,
      ...(end !== undefined && { end: end + byMs }),
    })),
    events: events.map((event) => ({ ...event, time: event.time + byMs })),
  };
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
    events: events
      .slice(0, MAX_EVENTS)
      .map((entry) => ({ time: entry.time, text: describeEntry(entry, findEntry).text })),
    omittedEvents: Math.max(0, events.length - MAX_EVENTS),
  };
}
