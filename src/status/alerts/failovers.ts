/** Finds in the journal where the cluster has moved or restarted a service without being asked. */
import type { Failover } from "../../core/alerts/verdict-news.js";
import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { formatEntryId, type JournalEntry } from "../../core/journal/entry.js";
import { formatElapsed, type Millis } from "../../core/model/duration.js";
import { type NodeName, primitiveId } from "../../core/model/names.js";
import { groupEntries } from "../incidents/grouping.js";
import type { EntryGroup, Incident, IncidentKind } from "../incidents/incident.js";
import { findIncidents } from "../incidents/incidents.js";
import { isUnexplainedChange } from "../incidents/outages.js";
import { withUnknownTime } from "../incidents/outcome-text.js";
import type { NamedService } from "./services.js";
import type { Work } from "./work.js";

/** Longer than the longest pause between two messages. */
const RECENT_MS: Millis = 10 * 60_000;
const PLANNED_KINDS: readonly IncidentKind[] = ["planned-change", "node-join", "node-shutdown", "rollout"];
const ARRIVALS = ["start", "promote", "migrate_from"];

/** Returns the recent failovers, oldest first. `now` is in milliseconds since 1970. */
export function findFailovers(
  journal: readonly JournalEntry[],
  services: readonly NamedService[],
  work: Work,
  now: number,
): Failover[] {
  const isRecentArrival = (entry: JournalEntry) => now - entry.time < RECENT_MS && arrivalOf(entry) !== undefined;
  if (!journal.some(isRecentArrival)) return [];
  const incidents = new Map(findIncidents(journal).map((incident) => [incident.id, incident]));
  return groupEntries(journal).flatMap((group) => {
    const incident = incidents.get(formatEntryId(group.first.id));
    const arrivals = group.entries.filter(isRecentArrival).flatMap((entry) => arrivalOf(entry) ?? []);
    if (!incident || arrivals.length === 0) return [];
    return services.flatMap((service) => {
      const arrival = arrivals.findLast(({ resource }) => service.movable.includes(resource));
      const level = arrival && rateIncident(incident, group, work.hadJustJoined(arrival.node, arrival.time));
      // A service that is not up again has a message of its own.
      if (!arrival || !level || !service.assessed.some(({ nodes }) => nodes.length > 0)) return [];
      const from = findHolder(journal, service, group.first);
      // Without an earlier holder, the service has merely been started.
      if (from === undefined && level === "notice") return [];
      const title = `${describeMove(service.name, from, arrival.node, level)}: ${incident.title}${describeOutage(incident)}`;
      const id = `${incident.id} ${service.name} ${arrival.node}`;
      const outageMs = incident.outage?.totalMs;
      const failover: Failover = { id, service: service.name, level, title };
      return outageMs ? { ...failover, level: "warning", outageMs } : failover;
    });
  });
}

function arrivalOf({ event, time }: JournalEntry) {
  if (event.kind !== "operation" || !ARRIVALS.includes(event.operation) || isFailedOperation(event)) return undefined;
  return { resource: primitiveId(event.resource), node: event.node, time };
}

/**
 * Returns the level of an incident's moves, or undefined if they are planned. A rule or an attribute can move a service
 * for a good reason or a bad one. If it does so just after the target has joined, the service only returns there.
 */
function rateIncident({ kind, severity }: Incident, group: EntryGroup, hasTargetJoined: boolean) {
  if (!PLANNED_KINDS.includes(kind)) return severity === "info" ? undefined : "warning";
  return isUnexplainedChange(group) && !hasTargetJoined ? "notice" : undefined;
}

/** Returns the node that had last begun to provide the service before the entry. */
function findHolder(journal: readonly JournalEntry[], { assessed }: NamedService, before: JournalEntry) {
  const periods = journal
    .filter(({ time }) => time <= before.time)
    .flatMap(({ node, event }) => (event.kind === "serving" ? event.periods.map((each) => ({ ...each, node })) : []))
    .filter(({ service }) => assessed.some(({ id }) => id === service));
  return periods.toSorted((a, b) => a.since - b.since).at(-1)?.node;
}

function describeMove(name: string, from: NodeName | undefined, to: NodeName, level: Failover["level"]): string {
  if (from === to) return `${name} was restarted on ${to}`;
  return `${name} has ${level === "notice" ? "moved" : "failed over"} ${from === undefined ? "" : `from ${from} `}to ${to}`;
}

function describeOutage({ outage }: Incident): string {
  if (outage?.totalMs === undefined) return "";
  return ` (${withUnknownTime(`no service for ${formatElapsed(outage.totalMs)}`, outage)})`;
}
