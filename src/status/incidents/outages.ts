/** Assigns each outage to the incident that caused it. An outage that no incident explains is one of its own. */
import { isAttributeUpdate } from "../../core/journal/bookkeeping.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { DispatchedAction } from "../../core/journal/event.js";
import { describeServingEnd } from "../../core/journal/serving-text.js";
import { at } from "../../core/model/collections.js";
import { primitiveId } from "../../core/model/names.js";
import { type Outage, totalDoubtMs, totalOutageMs } from "./availability.js";
import { STABLE_MS } from "./grouping.js";
import type { EntryGroup, Incident, NameOf } from "./incident.js";
import { listResources } from "./phases.js";

/** The longest time by which a cause precedes its outage: an address outlasts an announced restart by 20 s. */
const MAX_DELAY_MS = 30_000;
/** A planned change that interrupts a service for longer than this is worth a warning. */
const NOTICEABLE_MS = 1000;

/** Returns the incident that has caused the outage, if one has. */
export function findCause(groups: readonly EntryGroup[], outage: Outage): EntryGroup | undefined {
  const { start, end = Number.POSITIVE_INFINITY } = outage;
  let nearest: { readonly group: EntryGroup; readonly distance: number } | undefined;
  for (const group of lacksServers(outage) ? groups.filter(isUnexplainedChange) : groups) {
    for (const entry of group.entries) {
      if (entry.time < start - MAX_DELAY_MS || entry.time > end + NOTICEABLE_MS || !explains(entry, outage)) continue;
      const distance = Math.abs(entry.time - start);
      if (!nearest || distance < nearest.distance) nearest = { group, distance };
    }
  }
  return nearest?.group;
}

function lacksServers({ cause }: Outage): boolean {
  return cause.kind === "reported" && cause.reason === "no-server";
}

/**
 * Returns whether the incident is a planned change that began with a transition or an attribute update. The loss of a
 * proxy's servers has no entry of its own, so the move that follows it looks like this.
 */
export function isUnexplainedChange({ kind, first }: EntryGroup): boolean {
  return kind === "planned-change" && (first.event.kind === "decided" || isAttributeUpdate(first));
}

/**
 * Returns the incident as an outage if a proxy had lost its servers, and otherwise unchanged. A move is thus named for
 * its cause.
 */
export function withBackendCause(incident: Incident, outages: readonly Outage[], nameOf: NameOf): Incident {
  const causes = outages.filter(lacksServers);
  const [first] = causes;
  if (!first) return incident;
  const title = `${listResources(causes.map(({ service }) => nameOf(service)))} down on ${first.node}: ${describeCause(first)}`;
  const summary = [title, incident.result].filter(Boolean).join("; ");
  return { ...incident, kind: "outage", severity: "critical", title, summary };
}

function explains({ event, time, node: origin }: JournalEntry, { service, start, cause, node }: Outage): boolean {
  if (cause.kind === "unwitnessed") return event.kind === "fault" && event.isCrash === true && origin === node;
  if (cause.kind === "node-lost") return event.kind === "view" && [...event.lost, ...event.left].includes(node);
  if (cause.reason === "lease-ended")
    return event.kind === "view"
      ? event.lost.length + event.left.length > 0
      : event.kind === "stall" && origin === node;
  const isCause = (action: DispatchedAction) => action.node === node && primitiveId(action.resource) === cause.resource;
  if (cause.reason === "no-server") {
    const changes = event.kind === "decided" && time >= start - NOTICEABLE_MS ? event.summary : [];
    return changes.some(({ subject, from }) => from === node && (subject === service || subject === cause.resource));
  }
  if (cause.reason === "unreachable")
    return (
      event.kind === "address-probe" &&
      event.service === service &&
      event.failures.length > 0 &&
      time >= start - NOTICEABLE_MS
    );
  if (cause.reason === "undelivered") return false;
  if (cause.reason === "check-failed")
    return event.kind === "check" && !event.isPassing && event.check === cause.resource && event.node === node;
  return event.kind === "ordered" ? event.actions.some(isCause) : event.kind === "operation" && isCause(event);
}

/** Adds the time without service. An incident has ended when its services are back, and not before. */
export function withOutages(incident: Incident, outages: readonly Outage[]): Incident {
  const [first] = outages;
  if (!first) return incident;
  const { durationMs = 0, ...rest } = incident;
  const time = Math.min(incident.time, first.start);
  const services = [...new Set(outages.map(({ service }) => service))];
  const errorMs = (first.cause.kind === "reported" && first.cause.errorMs) || 0;
  const unknownMs = totalDoubtMs(outages, Math.max(...outages.flatMap(knownTimes)));
  const isLowerBound = first.cause.kind === "unwitnessed";
  const outage = { services, start: first.start, errorMs, isLowerBound, ...(unknownMs > 0 && { unknownMs }) };
  const open = outages.filter(({ end }) => end === undefined);
  if (open.length > 0) {
    const mayRunElsewhere = open.every(({ unknownSince }) => unknownSince !== undefined);
    const outcome = incident.outcome === "ongoing" ? "ongoing" : "unresolved";
    const state = mayRunElsewhere ? "unknown" : "ongoing";
    return { ...rest, time, severity: "critical", outcome, outage: { ...outage, state } };
  }
  const end = Math.max(...outages.map((each) => each.end ?? 0));
  const totalMs = totalOutageMs(outages, end);
  const severity = incident.severity === "info" && totalMs + unknownMs > NOTICEABLE_MS ? "warning" : incident.severity;
  const ended = { ...rest, time, severity, outage: { ...outage, state: "ended", totalMs } } as const;
  if (incident.outcome === "ongoing") return ended;
  if (outages.every(({ service }) => outages.findLast((each) => each.service === service)?.isRetired)) {
    const result = [incident.result, "disabled or removed while down"].filter(Boolean).join("; ");
    return { ...ended, outcome: "completed", result, summary: `${incident.title}; ${result}` };
  }
  const outcome = incident.severity === "info" ? incident.outcome : "recovered";
  return { ...ended, outcome, durationMs: Math.max(incident.time + durationMs, end) - time };
}

/** Returns the times at which the outage and its doubts have begun or ended. */
function knownTimes({ start, end = Infinity, doubts = [] }: Outage): number[] {
  return [start, end, ...doubts.flatMap((each) => [each.start, each.end])].filter(Number.isFinite);
}

/**
 * Returns the incidents for these outages. Outages form one incident if they have the same cause, and begin together or
 * before the service is stable again.
 */
export function outageIncidents(outages: readonly Outage[], nameOf: NameOf): Incident[] {
  const batches: Outage[][] = [];
  for (const outage of outages) {
    const continues = ({ service, start, end = start }: Outage) =>
      service === outage.service ? outage.start - end <= STABLE_MS : outage.start - start <= NOTICEABLE_MS;
    const batch = batches.findLast((earlier) =>
      earlier.some((each) => continues(each) && describeCause(each) === describeCause(outage)),
    );
    if (batch) batch.push(outage);
    else batches.push([outage]);
  }
  return batches.map((batch) => {
    const first = at(batch, 0);
    const services = listResources(batch.map(({ service }) => nameOf(service)));
    const isUnseen = first.unknownSince !== undefined && first.cause.kind !== "reported";
    const title = isUnseen ? `${services} last seen on ${first.node}` : `${services} down: ${describeCause(first)}`;
    const incident: Incident = {
      id: `outage:${first.service}:${first.start}`,
      kind: "outage",
      severity: "critical",
      outcome: "recovered",
      time: first.start,
      title,
      result: "",
      summary: title,
      phases: [],
      events: [],
      omittedEvents: 0,
    };
    return withOutages(incident, batch);
  });
}

function describeCause({ cause, node }: Outage): string {
  if (cause.kind === "reported") return describeServingEnd(cause);
  return cause.kind === "node-lost" ? `${node} was lost` : `${node} went down while no other node was watching`;
}
