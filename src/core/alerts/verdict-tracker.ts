/**
 * Decides when the verdict is worth a message. See docs/internals/service-health.md.
 *
 * The DC observes the verdict regularly. A problem is reported once it has lasted, and so is its end. What has been
 * reported is read from the earlier messages, so a new DC continues where the last one has stopped.
 *
 * Never: a problem that lasts stays unreported, unless it is planned work.
 * Never: a message says that all is well while the status has an unplanned problem.
 */
import { entryKey } from "../journal/entry.js";
import { EFFECTS, type ReportedProblem, type VerdictMessage } from "../journal/verdict-message.js";
import { at } from "../model/collections.js";
import type { Millis } from "../model/duration.js";
import { memoize } from "../model/records.js";
import { identifyReports } from "./unidentified-reports.js";
import type { MessageEntry } from "./verdict-log.js";
import {
  type AddressedMessage,
  meansDown,
  type News,
  type Observation,
  type ObservedProblem,
  raisesOutage,
  toReport,
  worstLevel,
  writeMessage,
} from "./verdict-news.js";

/** A problem that has lasted this long joins a message that is sent for another reason. So does its end. */
const SETTLED_MS: Millis = 2000;
/** An absence counts against the time that a problem has lasted, but more slowly. So flapping adds up to a report. */
const DECAY = 0.25;
/** Planned work gets one reminder after this time, since a forgotten standby node takes nothing over. */
const PLANNED_MS: Millis = 4 * 3_600_000;
/** Lets the problems that caused a failover settle, so that one message has both. */
const FAILOVER_MS: Millis = 5000;
/** How long a problem must stay away before its end is reported, by the number of its recent reports. */
const HOLD_MS: readonly Millis[] = [10_000, 20_000, 60_000, 300_000];
const HISTORY_MS: Millis = 3_600_000;
/** With this many messages in `HISTORY_MS`, every problem gets the longest hold. */
const MANY_MESSAGES = 40;
/** The pause after a message doubles with each further message of the same verdict in `PAUSE_HISTORY_MS`. */
const FIRST_PAUSE_MS: Millis = 10_000;
const MAX_PAUSE_MS: Millis = 300_000;
const PAUSE_HISTORY_MS: Millis = 1_800_000;

interface Tracked {
  /** See `keyOf`. */
  readonly key: string;
  readonly problem: ObservedProblem;
  /** The time for which it has been present as an unplanned problem, less the decay. */
  readonly lastedMs: Millis;
  readonly plannedMs: Millis;
  /** Absent while the problem is present. */
  readonly absentMs?: Millis;
}

export interface VerdictTracker {
  readonly problems: readonly Tracked[];
  /** The time for which a failover has been waiting for its message. */
  readonly failoverMs?: Millis;
  /** The problems of the newest message, whose entry has the key `entry`. */
  readonly reported?: { readonly entry: string; readonly problems: readonly ReportedProblem[] };
}

export const INITIAL_TRACKER: VerdictTracker = { problems: [] };

export interface TrackerInput {
  readonly observation: Observation;
  /** The earlier messages, oldest first. */
  readonly messages: readonly MessageEntry[];
  /** The time since the previous observation. */
  readonly elapsedMs: Millis;
  /** Milliseconds since 1970. */
  readonly now: number;
}

export interface TrackerResult {
  readonly tracker: VerdictTracker;
  readonly message?: AddressedMessage;
  /** A message may become due even if nothing changes, so the next observation must follow soon. */
  readonly isWaiting: boolean;
}

/** Returns the tracker after an observation, and the message that is due. It is returned again until `messages` has it. */
export function trackVerdict(previous: VerdictTracker, input: TrackerInput): TrackerResult {
  const { observation, messages, elapsedMs, now } = input;
  const last = messages.at(-1);
  const entry = last ? entryKey(last.id) : "";
  const known = previous.reported?.entry === entry ? previous.reported : last?.event.message;
  const reported = identifyReports(known?.problems ?? [], observation.problems);
  const reports = new Map(reported.map((report) => [keyOf(report), report]));
  const recent = messages.filter(({ time }) => Math.abs(now - time) < HISTORY_MS);
  const problems = advance(withReported(previous.problems, reported), observation.problems, elapsedMs).filter(
    ({ key, absentMs, lastedMs }) => absentMs === undefined || lastedMs > 0 || reports.has(key),
  );
  const failovers = observation.failovers.filter(
    ({ id }) => !recent.some(({ event }) => event.message.failovers.includes(id)),
  );
  const failoverMs = previous.failoverMs === undefined ? 0 : previous.failoverMs + elapsedMs;
  const tracker = { problems, reported: { entry, problems: reported }, ...(failovers.length > 0 && { failoverMs }) };
  const changes = findChanges(problems, reports, recent);
  const news = { ...changes.news, failovers };
  // A start that ends a reported outage is part of the message about that end.
  const down = reported.filter(meansDown).map(({ service }) => service);
  const hasOwnMessage = failovers.some(({ service }) => !down.includes(service));
  const isDue = changes.isDue || (hasOwnMessage && failoverMs >= FAILOVER_MS);
  const message = isDue ? writeMessage(news, observation) : undefined;
  const isWaiting = changes.isWaiting || isDue || failovers.length > 0;
  return { tracker, ...(message && !mustPause(message, messages, now) && { message }), isWaiting };
}

/** A problem is tracked once for each of its effects, so that a worse effect is news, and must last like any other. */
function keyOf({ id, effect = "risk" }: Pick<ReportedProblem, "id" | "effect">): string {
  return `${id}; ${effect}`;
}

/** Adds the problems that another node or an earlier daemon has reported. */
function withReported(tracked: readonly Tracked[], reported: readonly ReportedProblem[]): Map<string, Tracked> {
  const all = new Map(tracked.map((each) => [each.key, each]));
  for (const report of reported) {
    const key = keyOf(report);
    const problem = { ...report, effect: report.effect ?? "risk", line: report.title, delayMs: 0, isPlanned: false };
    if (!all.has(key)) all.set(key, { key, problem, lastedMs: 0, plannedMs: 0 });
  }
  return all;
}

function advance(tracked: Map<string, Tracked>, observed: readonly ObservedProblem[], elapsedMs: Millis): Tracked[] {
  const byKey = Map.groupBy(observed, keyOf);
  const present = [...byKey].map(([key, alike]): Tracked => {
    const before = tracked.get(key);
    const problem = at(alike, 0);
    return before ? { ...afterElapsed(before, elapsedMs), problem } : { key, problem, lastedMs: 0, plannedMs: 0 };
  });
  const absent = [...tracked.values()]
    .filter(({ key }) => !byKey.has(key))
    .map((each) => ({
      ...afterElapsed(each, elapsedMs),
      plannedMs: 0,
      absentMs: each.absentMs === undefined ? 0 : each.absentMs + elapsedMs,
    }));
  return [...present, ...absent];
}

/** Returns the counters of a problem after it has stayed as it was for `elapsedMs`. */
function afterElapsed({ key, problem, lastedMs, plannedMs, absentMs }: Tracked, elapsedMs: Millis): Tracked {
  const isCounted = absentMs === undefined && !problem.isPlanned && !problem.isCovered;
  return {
    key,
    problem,
    lastedMs: isCounted ? Math.min(problem.delayMs, lastedMs + elapsedMs) : Math.max(0, lastedMs - elapsedMs * DECAY),
    plannedMs: absentMs === undefined && problem.isPlanned ? plannedMs + elapsedMs : 0,
  };
}

/** Returns the keys of the problem with each worse effect. */
function worseKeys({ problem: { id, effect } }: Tracked): string[] {
  return EFFECTS.slice(EFFECTS.indexOf(effect) + 1).map((worse) => keyOf({ id, effect: worse }));
}

/** Returns what a message would report now, and whether that is worth one. */
function findChanges(
  tracked: readonly Tracked[],
  reports: ReadonlyMap<string, ReportedProblem>,
  recent: readonly MessageEntry[],
) {
  const present = tracked.filter(({ absentMs }) => absentMs === undefined);
  // A warning is no news if a worse form of it has been reported.
  const reportOf = (each: Tracked) =>
    reports.get(each.key) ??
    (each.problem.level === "warning" ? worseKeys(each).flatMap((key) => reports.get(key) ?? [])[0] : undefined);
  // A reminder of planned work does not cover the same problem once it is unplanned.
  const isReported = (each: Tracked) => {
    const level = reportOf(each)?.level;
    return level !== undefined && (level !== "notice" || each.problem.level === level || each.problem.isPlanned);
  };
  const unreported = present.filter((each) => !each.problem.isCovered && !isReported(each));
  const unplanned = unreported.filter(({ problem }) => !problem.isPlanned);
  const overdue = unreported.filter(({ problem, plannedMs }) => problem.isPlanned && plannedMs >= PLANNED_MS);
  const raised = new Set([...unplanned.filter(({ lastedMs }) => lastedMs >= SETTLED_MS), ...overdue]);
  const absent = tracked.filter(({ key, absentMs }) => absentMs !== undefined && reports.has(key));
  // A problem that has got worse has not ended. Its report is dropped when the worse one is sent.
  const presentByKey = new Map(present.map((each) => [each.key, each]));
  const worseForms = (each: Tracked) => worseKeys(each).flatMap((key) => presentByKey.get(key) ?? []);
  // An outage hides warnings: a service that is down has no standby that could be broken.
  const hasOutage = present.some(({ problem }) => problem.level === "critical");
  const endable = absent.filter(
    (each) => worseForms(each).length === 0 && (!hasOutage || each.problem.level === "critical"),
  );
  const isOver = ({ key, problem, absentMs = 0 }: Tracked) => absentMs >= holdMs(reports.get(key) ?? problem, recent);
  // The hold only keeps a problem from causing a message. One that is sent anyway must describe the present.
  const ended = new Set(endable.filter(({ absentMs = 0 }) => absentMs >= SETTLED_MS));
  const asBefore = (each: Tracked) =>
    toReport(each.problem, reportOf(each)?.level === "notice" ? "notice" : each.problem.level, false);
  const news: Omit<News, "failovers"> = {
    raised: [...raised].map(({ problem }) => toReport(problem, problem.isPlanned ? "notice" : problem.level, true)),
    ended: [...ended].map(asBefore),
    lasting: present.filter((each) => reportOf(each) && !raised.has(each)).map(asBefore),
    held: absent
      .filter((each) => !ended.has(each) && !worseForms(each).some((worse) => raised.has(worse)))
      .map(asBefore),
  };
  // An end waits for the problems that are about to be reported, since they may be the same fault in another form.
  // The warnings that an outage has hidden end with it.
  const isRecovering = absent.some(({ problem }) => problem.level === "critical");
  const leading = endable.filter(({ problem }) => !isRecovering || problem.level === "critical");
  const isDue =
    overdue.length > 0 ||
    unplanned.some(({ lastedMs, problem }) => lastedMs >= problem.delayMs) ||
    (unplanned.length === 0 && leading.some(isOver));
  return { news, isDue, isWaiting: unplanned.length + endable.length > 0 };
}

type Recurring = Pick<ReportedProblem, "id" | "group">;

const groupsById = memoize(({ problems }: VerdictMessage) => new Map(problems.map(({ id, group }) => [id, group])));

/** Returns how often the problem has come. The sides of a split may each have reported it, which counts once. */
function countReports({ id, group }: Recurring, recent: readonly MessageEntry[]): number {
  const hasProblem = recent.map(({ event }) => groupsById(event.message).get(id) === group);
  return hasProblem.filter((has, index) => has && !hasProblem[index - 1]).length;
}

function holdMs(problem: Recurring, recent: readonly MessageEntry[]): Millis {
  const step = recent.length >= MANY_MESSAGES ? HOLD_MS.length : Math.max(1, countReports(problem, recent));
  return Math.max(...HOLD_MS.slice(0, step));
}

/**
 * Returns whether a message must wait, so that it collects more news. One that changes the verdict never waits, and one
 * about a new outage waits only because of other outages.
 */
function mustPause(message: VerdictMessage, messages: readonly MessageEntry[], now: number): boolean {
  const isAlike = ({ time, event }: MessageEntry) =>
    worstLevel(event.message.problems) === worstLevel(message.problems) && Math.abs(now - time) < PAUSE_HISTORY_MS;
  const series = messages
    .slice(messages.findLastIndex((each) => !isAlike(each)) + 1)
    .filter(({ event }) => !raisesOutage(message) || raisesOutage(event.message));
  const last = series.at(-1);
  if (!last) return false;
  return Math.abs(now - last.time) < Math.min(MAX_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (series.length - 1));
}
