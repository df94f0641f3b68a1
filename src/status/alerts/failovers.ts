/** Finds in the journal where the cluster has moved or restarted a service without being asked, or a daemon has crashed. */

import type { Failover } from "../../core/alerts/verdict-news.js";
import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { ServingPeriod } from "../../core/journal/event.js";
import { formatElapsed, type Millis } from "../../core/model/duration.js";
import { type NodeName, primitiveId } from "../../core/model/names.js";
import { isCrash } from "../incidents/grouping.js";
import type { EntryGroup, Incident, IncidentKind } from "../incidents/incident.js";
import { groupIncidents } from "../incidents/incidents.js";
import { isUnexplainedChange } from "../incidents/outages.js";
import { withUnknownTime } from "../incidents/outcome-text.js";
import { onSteadyClock, steadyPresent } from "../incidents/timeline.js";
import type { NamedService } from "./services.js";
import type { Work } from "./work.js";

/** Longer than the longest pause between two messages. */
const RECENT_MS: Millis = 10 * 60_000;
const PLANNED_KINDS: readonly IncidentKind[] = ["planned-change", "node-join", "node-shutdown", "rollout"];
const ARRIVALS = ["start", "promote", "migrate_from"];

/** Returns the recent failovers that no message has reported, oldest first. `now` is in milliseconds since 1970. */
export function findFailovers(
  journal: readonly JournalEntry[],
  services: readonly NamedService[],
  work: Work,
  now: number,
): Failover[] {
  const entries = onSteadyClock(journal);
  const since = steadyPresent(entries, now) - RECENT_MS;
  const isNews = (entry: JournalEntry) => entry.time > since && (isCrash(entry) || arrivalOf(entry) !== undefined);
  if (!entries.some(isNews)) return [];
  const failovers = groupIncidents(entries).flatMap(({ incident, group }) => {
    if (!group) return [];
    const news = group.entries.filter(isNews);
    const crash = news.find(isCrash);
    // A service that returns to a restarted daemon has not failed over.
    const arrivals = news.flatMap((entry) => arrivalOf(entry) ?? []).filter(({ node }) => node !== crash?.node);
    const moves = services.flatMap(({ name, movable, assessed }) => {
      const arrival = arrivals.findLast(({ resource }) => movable.includes(resource));
      const level = arrival && rateIncident(incident, group, work.hadJustJoined(arrival.node, arrival.time));
      // A service that is not up again has a message of its own.
      if (!arrival || !level || !assessed.some(({ nodes }) => nodes.length > 0)) return [];
      const from = findHolder(entries.slice(0, entries.indexOf(group.first)), assessed);
      // Without an earlier holder, the service has merely been started.
      if (from === undefined && level === "notice") return [];
      const title = `${describeMove(name, from, arrival.node, level)}: ${incident.title}`;
      return withOutage({ id: `${incident.id} ${name} ${arrival.node}`, service: name, level, title }, incident);
    });
    return crash ? [...moves, ...describeCrash(incident, services)] : moves;
  });
  const reported = new Set(entries.flatMap(({ event }) => (event.kind === "verdict" ? event.message.failovers : [])));
  return failovers.filter(({ id }) => !reported.has(id));
}

/** Returns an item for each service that the crash has interrupted, or else one without a service. */
function describeCrash(incident: Incident, services: readonly NamedService[]): Failover[] {
  const { id, title, outage } = incident;
  const interrupted = services.filter(({ assessed }) => assessed.some((each) => outage?.services.includes(each.id)));
  if (interrupted.length === 0) return [{ id, level: "warning", title }];
  return interrupted.map(({ name: service }) =>
    withOutage(
      { id: `${id} ${service}`, service, level: "warning", title: `${title}; ${service} was interrupted` },
      incident,
    ),
  );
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

/** Returns the node that has last reported that it provides the service. */
function findHolder(entries: readonly JournalEntry[], assessed: NamedService["assessed"]): NodeName | undefined {
  const isHeld = ({ service, end }: ServingPeriod) => !end && assessed.some(({ id }) => id === service);
  return entries.findLast(({ event }) => event.kind === "serving" && event.periods.some(isHeld))?.node;
}

function describeMove(name: string, from: NodeName | undefined, to: NodeName, level: Failover["level"]): string {
  if (from === to) return `${name} was restarted on ${to}`;
  return `${name} has ${level === "notice" ? "moved" : "failed over"} ${from === undefined ? "" : `from ${from} `}to ${to}`;
}

function withOutage(failover: Failover, { outage }: Incident): Failover {
  if (outage?.totalMs === undefined) return failover;
  const title = `${failover.title} (${withUnknownTime(`no service for ${formatElapsed(outage.totalMs)}`, outage)})`;
  return outage.totalMs > 0
    ? { ...failover, title, level: "warning", outageMs: outage.totalMs }
    : { ...failover, title };
}
