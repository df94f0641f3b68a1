/**
 * Decides when the verdict is worth a message. See docs/internals/service-health.md.
 *
 * The DC observes the verdict regularly. A problem is reported once it has lasted, and so is its end. What has been
 * reported is read from the earlier messages, so a new DC continues where the last one has stopped.
 *
 * Never: a problem that lasts stays unreported, unless it is planned work.
 * Never: a message says that all is well while the status has an unplanned problem.
 */
import type { ReportedProblem, VerdictMessage } from "../journal/verdict-message.js";
import type { Millis } from "../model/duration.js";
import type { MessageEntry } from "./verdict-log.js";
import {
  type AddressedMessage,
  type News,
  type Observation,
  type ObservedProblem,
  raisesOutage,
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
  readonly id: string;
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
  const reported = messages.at(-1)?.event.message.problems ?? [];
  const recent = messages.filter(({ time }) => Math.abs(now - time) < HISTORY_MS);
  const problems = advance(withReported(previous.problems, reported), observation.problems, elapsedMs).filter(
    ({ id, absentMs, lastedMs }) => absentMs === undefined || lastedMs > 0 || reported.some((each) => each.id === id),
  );
  const failovers = observation.failovers.filter(
    ({ id }) => !recent.some(({ event }) => event.message.failovers.includes(id)),
  );
  const failoverMs = previous.failoverMs === undefined ? 0 : previous.failoverMs + elapsedMs;
  const tracker = { problems, ...(failovers.length > 0 && { failoverMs }) };
  const changes = findChanges(problems, reported, recent);
  const news = { ...changes.news, failovers };
  // A start that ends a reported outage is part of the message about that end.
  const hasOwnMessage = failovers.some(({ service }) => !service || !reported.some((each) => each.service === service));
  const isDue = changes.isDue || (hasOwnMessage && failoverMs >= FAILOVER_MS);
  const message = isDue ? writeMessage(news, observation) : undefined;
  const isWaiting = changes.isWaiting || isDue || failovers.length > 0;
  return { tracker, ...(message && !mustPause(message, messages, now) && { message }), isWaiting };
}

/** Adds the problems that another node or an earlier daemon has reported. */
function withReported(tracked: readonly Tracked[], reported: readonly ReportedProblem[]): Tracked[] {
  const unknown = reported.filter(({ id }) => !tracked.some((each) => each.id === id));
  return [
    ...tracked,
    ...unknown.map(({ id, isNew: _, ...problem }) => ({
      id,
      problem: { ...problem, delayMs: 0, isPlanned: false },
      lastedMs: 0,
      plannedMs: 0,
    })),
  ];
}

function advance(tracked: readonly Tracked[], observed: readonly ObservedProblem[], elapsedMs: Millis): Tracked[] {
  const predecessors = findPredecessors(tracked, observed);
  const continued = new Set(predecessors.values());
  const ids = new Set(tracked.map(({ id }) => id));
  const present = observed.flatMap((problem): Tracked | [] => {
    const before = predecessors.get(problem);
    if (before) return { ...afterElapsed(before, elapsedMs), problem };
    const id = idOf(problem);
    // Two problems that differ only in a number count as one.
    if (ids.has(id)) return [];
    ids.add(id);
    return { id, problem, lastedMs: 0, plannedMs: 0 };
  });
  const absent = tracked
    .filter((each) => !continued.has(each))
    .map((each) => ({
      ...afterElapsed(each, elapsedMs),
      plannedMs: 0,
      absentMs: each.absentMs === undefined ? 0 : each.absentMs + elapsedMs,
    }));
  return [...present, ...absent];
}

/** Returns the counters of a problem after it has stayed as it was for `elapsedMs`. */
function afterElapsed({ id, problem, lastedMs, plannedMs, absentMs }: Tracked, elapsedMs: Millis): Tracked {
  const isCounted = absentMs === undefined && !problem.isPlanned;
  return {
    id,
    problem,
    lastedMs: isCounted ? Math.min(problem.delayMs, lastedMs + elapsedMs) : Math.max(0, lastedMs - elapsedMs * DECAY),
    plannedMs: absentMs === undefined && problem.isPlanned ? plannedMs + elapsedMs : 0,
  };
}

/**
 * Returns the tracked problem that each observed one continues. A title can change while its problem lasts, for example
 * by a figure or a node. So a new title continues a problem of its group that has vanished in the same observation.
 */
function findPredecessors(tracked: readonly Tracked[], observed: readonly ObservedProblem[]) {
  const predecessors = new Map<ObservedProblem, Tracked>();
  const unclaimed = new Set(tracked);
  const claim = (matches: (candidate: Tracked, problem: ObservedProblem) => boolean) => {
    for (const problem of observed.filter((each) => !predecessors.has(each))) {
      const found = [...unclaimed].find((each) => each.problem.group === problem.group && matches(each, problem));
      if (!found) continue;
      unclaimed.delete(found);
      predecessors.set(problem, found);
    }
  };
  claim((candidate, problem) => [candidate.id, idOf(candidate.problem)].includes(idOf(problem)));
  claim(({ absentMs }) => absentMs === undefined);
  return predecessors;
}

function idOf({ group, title }: ObservedProblem): string {
  return `${group} ${title.replace(/(?<=[\s(])\d[\d.]*/g, "#")}`;
}

/** Returns what a message would report now, and whether that is worth one. */
function findChanges(
  tracked: readonly Tracked[],
  reported: readonly ReportedProblem[],
  recent: readonly MessageEntry[],
) {
  const levels = new Map(reported.map(({ id, level }) => [id, level]));
  const present = tracked.filter(({ absentMs }) => absentMs === undefined);
  // A reminder of planned work does not cover the same problem once it is unplanned.
  const isReported = ({ id, problem }: Tracked) =>
    levels.has(id) && (problem.isPlanned || levels.get(id) === problem.level);
  const unreported = present.filter((each) => !isReported(each));
  const unplanned = unreported.filter(({ problem }) => !problem.isPlanned);
  const overdue = unreported.filter(({ problem, plannedMs }) => problem.isPlanned && plannedMs >= PLANNED_MS);
  const raised = [...unplanned.filter(({ lastedMs }) => lastedMs >= SETTLED_MS), ...overdue];
  const absent = tracked.filter(({ id, absentMs }) => absentMs !== undefined && levels.has(id));
  // An outage hides warnings: a service that is down has no standby that could be broken.
  const hasOutage = present.some(({ problem }) => problem.level === "critical");
  const endable = absent.filter(({ problem }) => !hasOutage || problem.level === "critical");
  const isOver = ({ id, absentMs = 0 }: Tracked) => absentMs >= holdMs(id, recent);
  // The hold only keeps a problem from causing a message. One that is sent anyway must describe the present.
  const ended = endable.filter(({ absentMs = 0 }) => absentMs >= SETTLED_MS);
  const toReport = ({ id, problem: { group, title, service, level, isPlanned } }: Tracked, isNew: boolean) => ({
    ...{ id, group, title, isNew, ...(service !== undefined && { service }) },
    level: isNew ? (isPlanned ? "notice" : level) : (levels.get(id) ?? level),
  });
  const news: Omit<News, "failovers"> = {
    raised: raised.map((each) => toReport(each, true)),
    ended: ended.map((each) => toReport(each, false)),
    lasting: present
      .filter((each) => levels.has(each.id) && !raised.includes(each))
      .map((each) => toReport(each, false)),
    held: absent.filter((each) => !ended.includes(each)).map((each) => toReport(each, false)),
  };
  // An end waits for the problems that are about to be reported, since they may be the same fault under another title.
  // The warnings that an outage has hidden end with it.
  const isRecovering = absent.some(({ problem }) => problem.level === "critical");
  const leading = endable.filter(({ problem }) => !isRecovering || problem.level === "critical");
  const isDue =
    overdue.length > 0 ||
    unplanned.some(({ lastedMs, problem }) => lastedMs >= problem.delayMs) ||
    (unplanned.length === 0 && leading.some(isOver));
  return { news, isDue, isWaiting: unplanned.length + endable.length > 0 };
}

/** Returns how often the problem has come. The sides of a split may each have reported it, which counts once. */
function countReports(id: string, recent: readonly MessageEntry[]): number {
  const hasProblem = recent.map(({ event }) => event.message.problems.some((each) => each.id === id));
  return hasProblem.filter((has, index) => has && !hasProblem[index - 1]).length;
}

function holdMs(id: string, recent: readonly MessageEntry[]): Millis {
  const step = recent.length >= MANY_MESSAGES ? HOLD_MS.length : Math.max(1, countReports(id, recent));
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
