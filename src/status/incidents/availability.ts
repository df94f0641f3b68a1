/**
 * Finds the times at which no node provided a service. Each node journals the periods in which it provides one
 * (core/node/serving). A node that dies cannot report the end of a period, so that comes from the view that lost it.
 *
 * Times are in milliseconds, by the cluster's steady clock (timeline.ts).
 */

import type { EntryOf, JournalEntry } from "../../core/journal/entry.js";
import { MAX_MIGRATION_PAUSE_MS, type ServingEnd, type ServingPeriod } from "../../core/journal/event.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { isolatedSince } from "../cluster/isolation.js";
import { type DoubtSpan, findDoubtSpans, subtractSpans, type TimeSpan } from "./doubts.js";
import { clockShiftAt, onSteadyClock, steadyPresent } from "./timeline.js";

/** The nodes need up to this long to find the evidence for a doubt, which then also applies to the time before. */
const DOUBT_DELAY_MS = 20_000;

export interface Outage {
  readonly service: ResourceId;
  readonly start: number;
  /** Omitted while no node is known to provide the service. */
  readonly end?: number;
  /** Set if the outage has no end: since then, this node has been cut off or in doubt, so the service may be up. */
  readonly unknownSince?: number;
  /** The parts of the outage in which clients may have been served. Absent if there are none. */
  readonly doubts?: readonly TimeSpan[];
  /** The outage has ended because the service was disabled or removed. */
  readonly isRetired?: true;
  /** The node that provided the service until `start`. */
  readonly node: NodeName;
  readonly cause: OutageCause;
}

type OutageCause =
  | ({ readonly kind: "reported" } & Omit<ServingEnd, "time">)
  | { readonly kind: "node-lost" }
  /** No node witnessed the end of the service, as after a power failure of all nodes. It lies between `after` and `start`. */
  | { readonly kind: "unwitnessed"; readonly after: number };

interface ServiceRecord {
  /** Sorted by start. */
  readonly outages: readonly Outage[];
  /** For each service, the time from which the journal accounts for it. */
  readonly since: ReadonlyMap<ResourceId, number>;
}

/** The newest report of a period. */
interface Report extends ServingPeriod {
  readonly node: NodeName;
  readonly reportedAt: number;
  /** When its node first reported without it, although it had not ended. The daemon had restarted by then. */
  droppedAt?: number;
}

interface End {
  readonly time: number;
  readonly cause: OutageCause;
}

/** A view without some node, or a daemon's announcement that it waits for one. */
type Absence = EntryOf<"view" | "awaited">;

export function findOutages(entries: readonly JournalEntry[]): ServiceRecord {
  const sorted = entries.toSorted((a, b) => a.time - b.time);
  const absences = sorted.filter((entry): entry is Absence => ["view", "awaited"].includes(entry.event.kind));
  const journalStart = sorted[0]?.time ?? 0;
  const unknownSince = isolatedSince(entries);
  const doubts = findDoubtSpans(sorted);
  const outages: Outage[] = [];
  const since = new Map<ResourceId, number>();
  for (const [service, reports] of reportsByService(sorted)) {
    since.set(service, Math.max(journalStart, reports[0]?.since ?? 0));
    for (const gap of findGaps(reports, absences).flatMap((each) => splitAtLostTarget(each, sorted)))
      outages.push(withDoubts(withIsolation(gap, unknownSince), doubts));
  }
  return { outages: outages.sort((a, b) => a.start - b.start), since };
}

/** Marks a lasting outage as unknown since this node was cut off. A holder that vanished then may never have failed. */
function withIsolation(outage: Outage, isolatedAt: number | undefined): Outage {
  if (outage.end !== undefined || isolatedAt === undefined) return outage;
  const isSameEvent = outage.cause.kind === "node-lost" && isolatedAt - outage.start <= DOUBT_DELAY_MS;
  return { ...outage, unknownSince: isSameEvent ? Math.min(outage.start, isolatedAt) : isolatedAt };
}

/** Returns the outage with those of the doubts that concern it. */
function withDoubts(outage: Outage, all: readonly DoubtSpan[]): Outage {
  const { service, start, end = Infinity, cause } = outage;
  const doubts = all
    .filter((each) => each.service === service && each.start < end && each.end > start)
    // The report of the holder outweighs an answer for its address.
    .filter(({ reason }) => reason !== "answered-elsewhere" || cause.kind !== "reported")
    .map((each) => {
      const isFromStart = questionsCause(each, cause) && each.start - start <= DOUBT_DELAY_MS;
      return { start: isFromStart ? start : Math.max(start, each.start), end: Math.min(end, each.end) };
    });
  if (doubts.length === 0) return outage;
  const lasting = doubts.find((each) => each.end === Infinity);
  return { ...(lasting && { unknownSince: lasting.start }), ...outage, doubts };
}

/** Returns whether the doubt is about the event with which the outage began, and not only about its end. */
function questionsCause({ reason }: DoubtSpan, cause: OutageCause): boolean {
  if (reason === "unconfirmed-failure") return cause.kind === "reported" && cause.reason === "unreachable";
  return reason === "answered-elsewhere";
}

/** Returns the reports of each service, sorted by the start of their periods. */
function reportsByService(entries: readonly JournalEntry[]): Map<ResourceId, Report[]> {
  const reports = new Map<string, Report>();
  const previous = new Map<NodeName, Report[]>();
  for (const { event, node, time } of entries) {
    if (event.kind !== "serving") continue;
    for (const report of previous.get(node) ?? []) report.droppedAt = time;
    const current = event.periods.map((period): Report => ({ ...period, node, reportedAt: time }));
    for (const report of current) reports.set(`${node} ${report.service} ${report.since}`, report);
    previous.set(node, current);
  }
  const sorted = [...reports.values()].sort((a, b) => a.since - b.since);
  return Map.groupBy(sorted, ({ service }) => service);
}

function findGaps(reports: readonly Report[], absences: readonly Absence[]): Outage[] {
  const gaps: Outage[] = [];
  let last: (End & { readonly report: Report }) | undefined;
  const addGap = (next?: Report) => {
    const until = next?.since ?? Number.POSITIVE_INFINITY;
    if (!last || last.time >= until) return;
    const { time: start, cause, report } = last;
    if (cause.kind === "reported" && cause.reason === "disabled") return;
    const gap: Outage = { service: report.service, start, ...(next && { end: until }), node: report.node, cause };
    gaps.push(next?.end?.reason === "disabled" && next.end.time === until ? { ...gap, isRetired: true } : gap);
  };
  for (const [index, report] of reports.entries()) {
    if (last && !isSeamless(last, report)) addGap(report);
    const end = findEnd(report, reports.slice(index + 1), absences);
    if (!last || end.time >= last.time) last = { ...end, report };
  }
  addGap();
  return gaps;
}

/**
 * Returns the outage of a move, split in two if its target was lost before it could report the service. The time from
 * then on is due to that loss.
 */
function splitAtLostTarget(gap: Outage, entries: readonly JournalEntry[]): Outage[] {
  const { cause, start, end = Number.POSITIVE_INFINITY } = gap;
  if (cause.kind !== "reported" || (cause.reason !== "stopped" && cause.reason !== "migrated")) return [gap];
  let target: NodeName | undefined;
  for (const { event, time } of entries) {
    if (time >= end) break;
    const change = event.kind === "decided" && event.summary.find(({ subject }) => subject === cause.resource);
    if (change) target = change.to;
    if (event.kind !== "view" || time < start || !target || !event.lost.includes(target)) continue;
    const lostAt = Math.max(start, faultTime(time, event.silentMs));
    const loss: Outage = { ...gap, start: lostAt, node: target, cause: { kind: "node-lost" } };
    return lostAt > start ? [{ ...gap, end: lostAt }, loss] : [loss];
  }
  return [gap];
}

/** Returns whether a migration has carried the clients from one period to the `next`, so that no request has failed. */
function isSeamless({ time, cause }: End, next: Report): boolean {
  const hasMigrated = cause.kind === "reported" && cause.reason === "migrated" && next.wasMigrated === true;
  return hasMigrated && next.since - time <= MAX_MIGRATION_PAUSE_MS;
}

/**
 * Returns when and why a period of service ended. The time is Infinity while the period lasts. `later` are the periods
 * that began after it, on any node.
 */
function findEnd(report: Report, later: readonly Report[], absences: readonly Absence[]): End {
  const { node, end, reportedAt, droppedAt, isLeased } = report;
  if (end) return reportedEnd(node, end, absences);
  const lost = (time: number): End => ({ time, cause: { kind: "node-lost" } });
  const following = absences.filter(({ time }) => time >= reportedAt && time <= (droppedAt ?? Infinity));
  const absence = following.find(({ event }) => event.kind === "view" && !event.members.includes(node));
  const next = later.find((each) => each.node === node);
  // The service outlived its daemon. An address does that only as long as its lease lasts.
  if (next?.wasFound && !(isLeased && absence)) return lost(next.since);
  const nextStart = later[0]?.since ?? Number.POSITIVE_INFINITY;
  if (absence?.event.kind !== "view") {
    if (droppedAt === undefined) return lost(Number.POSITIVE_INFINITY);
    return { time: following.at(-1)?.time ?? droppedAt, cause: { kind: "unwitnessed", after: reportedAt } };
  }
  // A node that leaves with a resource running, as in maintenance, provides the service until there is other evidence.
  if (absence.event.left.includes(node)) return lost(isLeased ? absence.time : nextStart);
  if (!absence.event.lost.includes(node))
    return { time: absence.time, cause: { kind: "unwitnessed", after: reportedAt } };
  // A machine that boots again resets its old connections. That looks like an exit of its daemon, but follows the takeover.
  const takeover = later.find(({ since }) => since > absence.time)?.since ?? Number.POSITIVE_INFINITY;
  const wait = following.find(({ event, time }) => event.kind === "awaited" && event.peer === node && time <= takeover);
  if (wait?.event.kind !== "awaited") return lost(faultTime(absence.time, absence.event.silentMs));
  // Only the daemon has exited. An address then lasts for its lease, which an announced restart extends.
  return lost(isLeased && !wait.event.announced ? absence.time : Math.min(nextStart, wait.time + wait.event.forMs));
}

/**
 * Returns the end that a node has reported, or the time of its loss if it was cut off at about that time. A node that
 * is cut off ends its service a token later than its clients lose it.
 */
function reportedEnd(node: NodeName, { time, ...end }: ServingEnd, absences: readonly Absence[]): End {
  for (const { event, time: viewTime } of absences) {
    if (event.kind !== "view" || !event.lost.includes(node)) continue;
    const { silentMs = 0 } = event;
    if (Math.abs(time - viewTime) < silentMs)
      return { time: faultTime(viewTime, silentMs), cause: { kind: "node-lost" } };
  }
  return { time, cause: { kind: "reported", ...end } };
}

/**
 * Returns the estimated time at which a node failed, given that of the view which excluded it. A token has five
 * heartbeats, and a node fails halfway between two of them on average.
 */
function faultTime(viewTime: number, silentMs = 0): number {
  return viewTime - 0.9 * silentMs;
}

type OutageTimes = Pick<Outage, "start" | "end" | "unknownSince" | "doubts">;

/** Returns the time for which any outage is known to have lasted, in milliseconds. Overlapping time counts once. */
export function totalOutageMs(outages: readonly OutageTimes[], now: number): number {
  return coveredMs(
    outages.flatMap(({ start, unknownSince, end = unknownSince ?? now, doubts = [] }) =>
      subtractSpans({ start, end }, doubts),
    ),
  );
}

/** Returns the further time up to `now` for which the outages have lasted if every doubt was unfounded, in milliseconds. */
export function totalDoubtMs(outages: readonly OutageTimes[], now: number): number {
  if (outages.every(({ doubts }) => !doubts)) return 0;
  return coveredMs(outages.map(({ start, end = now }) => ({ start, end }))) - totalOutageMs(outages, now);
}

function coveredMs(spans: readonly TimeSpan[]): number {
  let total = 0;
  let coveredUntil = Number.NEGATIVE_INFINITY;
  for (const { start, end } of spans.toSorted((a, b) => a.start - b.start)) {
    total += Math.max(0, end - Math.max(start, coveredUntil));
    coveredUntil = Math.max(coveredUntil, end);
  }
  return total;
}

export interface Availability {
  readonly service: ResourceId;
  /** The start and the length of the time that the journal accounts for. */
  readonly since: number;
  readonly spanMs: number;
  readonly outageMs: number;
  /**
   * False if `outageMs` is an upper bound. An outage that began at an unknown time counts from the last entry that shows
   * the service running, and one that is in doubt counts in full.
   */
  readonly isExact: boolean;
  /** Since then, this node cannot tell whether clients are served. */
  readonly unknownSince?: number | undefined;
}

export function findAvailability(journal: readonly JournalEntry[], timeOfDay: number): Availability[] {
  const entries = onSteadyClock(journal);
  const now = steadyPresent(entries, timeOfDay);
  const { outages, since } = findOutages(entries);
  return [...since].map(([service, start]) => {
    const own = outages.filter((outage) => outage.service === service);
    const longest = own.map((each) =>
      each.cause.kind === "unwitnessed" ? { ...each, start: each.cause.after } : each,
    );
    const isExact = own.every(({ cause, doubts }) => cause.kind !== "unwitnessed" && !doubts);
    const outageMs = totalOutageMs(longest, now) + totalDoubtMs(longest, now);
    const unknownAt = own.at(-1)?.unknownSince;
    const unknownSince = unknownAt === undefined ? undefined : unknownAt + clockShiftAt(entries);
    return {
      service,
      since: start + clockShiftAt(entries, start),
      spanMs: now - start,
      outageMs,
      isExact,
      unknownSince,
    };
  });
}
