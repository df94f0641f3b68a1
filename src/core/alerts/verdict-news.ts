/** What the DC observes of the verdict, and the words in which a message reports a change. */

import { truncate } from "../journal/truncation.js";
import {
  type Effect,
  MESSAGE_LEVELS,
  type MessageLevel,
  type ReportedProblem,
  type VerdictMessage,
} from "../journal/verdict-message.js";
import { at } from "../model/collections.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { printable } from "../model/printable.js";

const MAX_HEADLINE_LENGTH = 200;
/** RFC 5322 allows 998 bytes in a line of a mail. */
const MAX_LINE_LENGTH = 600;
/** ntfy turns a message of more than 4096 bytes into an attachment. */
const MAX_TEXT_LENGTH = 3000;
const MAX_LISTED = 5;

export interface ObservedProblem extends Pick<ReportedProblem, "id" | "group" | "level" | "title" | "service"> {
  readonly effect: Effect;
  /** The line of the status, which it may share with other problems. */
  readonly line: string;
  /** Another problem stands for it. So it is not reported, but neither does an earlier report of it end. */
  readonly isCovered?: boolean;
  /** How long it must last before it is reported. */
  readonly delayMs: Millis;
  /** It follows from an administrator's work, and clients do not notice it. */
  readonly isPlanned: boolean;
}

/** The cluster has moved or restarted a service by itself, or a daemon has crashed. It is reported once. */
export interface Failover {
  readonly id: string;
  /** Absent for the crash of a daemon. */
  readonly service?: string;
  /** `notice` if the journal shows no fault behind the move, and clients have lost nothing. */
  readonly level: MessageLevel;
  readonly title: string;
  /** The time for which clients were not served. Absent if there was none, or its end is unknown. */
  readonly outageMs?: Millis;
}

/** Plain data, which src/status/alerts derives from the status. */
export interface Observation {
  /** The worst first. */
  readonly problems: readonly ObservedProblem[];
  /** Those of the last minutes. */
  readonly failovers: readonly Failover[];
  /** `resources` are the ids of a service's parts. */
  readonly services: readonly {
    readonly name: string;
    readonly resources: readonly string[];
    readonly isUp: boolean;
  }[];
  readonly isHealthy: boolean;
  /** The verdict and the problems with their cures, as `crm status` prints them. */
  readonly lines: readonly string[];
  /** See `VerdictMessage.cutOffFrom`. Empty if that is absent. */
  readonly cutOffFrom: readonly NodeName[];
}

export interface News {
  readonly raised: readonly ReportedProblem[];
  readonly ended: readonly ReportedProblem[];
  /** These were reported before, and are still present. */
  readonly lasting: readonly ReportedProblem[];
  /** These were reported before. They are absent, but may not be over. */
  readonly held: readonly ReportedProblem[];
  readonly failovers: readonly Failover[];
}

/** `concerns` has the names and the parts of the services that the message has news of. */
export type AddressedMessage = VerdictMessage & { readonly concerns: readonly string[] };

interface Item {
  readonly title: string;
  readonly group?: string;
  readonly service?: string | undefined;
}

export function toReport(problem: ObservedProblem, level: MessageLevel, isNew: boolean): ReportedProblem {
  const { id, group, effect, title, service } = problem;
  return { id, group, effect, level, title, isNew, ...(service !== undefined && { service }) };
}

/** Returns the message for some news, which must not be empty. */
export function writeMessage(news: News, observation: Observation): AddressedMessage {
  const { raised, ended, lasting, held, failovers } = news;
  const problems = [...raised, ...lasting, ...held];
  const ends = describeEnds(news, observation);
  const recoveries = ends.filter(({ service }) => service !== undefined);
  const hasAlarm = problems.some(({ level }) => level !== "notice") || raised.length > 0;
  const moves = failovers.filter((failover) => !isPartOfRecovery(failover, ended, recoveries));
  const isCalm = !hasAlarm && worstLevel(moves) !== "warning";
  const isAllWell = ended.length > 0 && isCalm && (observation.isHealthy || recoveries.length > 0);
  const level = isAllWell ? "ok" : findLevel(news, problems);
  const begun = describeRaised(raised, observation);
  const alarms = begun.filter((each) => each.level === "critical");
  const warnings = begun.filter((each) => each.level === "warning");
  const worst = [alarms, moves, warnings, begun].find((items) => items.length > 0);
  // The end of an outage is always in the headline, unless another has begun.
  const headlines: readonly (readonly Item[] | undefined)[] = alarms.length > 0 ? [alarms] : [recoveries, worst];
  const headline = headlines.flatMap((items) => (items?.length ? summarize(items) : [])).join("; ");
  const lines = [
    ...listItems("", failovers),
    ...listItems("New: ", begun),
    ...listItems("Resolved: ", ends),
    "",
    ...observation.lines,
  ];
  const names = new Set([...raised, ...ended, ...failovers].map(({ service }) => service));
  const parts = observation.services.flatMap(({ name, resources }) => (names.has(name) ? resources : []));
  return {
    level,
    headline: headline || (isAllWell ? "all is well again" : summarize(ends)),
    text: truncate(lines.map((line) => toLine(line, MAX_LINE_LENGTH)).join("\n"), MAX_TEXT_LENGTH),
    problems,
    failovers: failovers.map(({ id }) => id),
    ...(observation.cutOffFrom.length > 0 && { cutOffFrom: observation.cutOffFrom }),
    concerns: [...[...names].flatMap((name) => name ?? []), ...parts],
  };
}

/**
 * Returns the message in the form in which a partition with quorum delivers it to a receiver. If `author` was cut off from
 * some of these `members` when it wrote the message, it says first that the split has ended. An alarm remains one, because all
 * nodes may have been cut off. A warning was critical only because of that alarm.
 */
export function markIfSplitHasEnded(
  message: VerdictMessage,
  author: NodeName,
  members: readonly NodeName[],
): VerdictMessage {
  const reached = (message.cutOffFrom ?? []).filter((node) => members.includes(node)).join(", ");
  if (!reached) return message;
  const note = `${author} wrote this message while it could not reach ${reached}, so it did not know whether clients were served. The split has ended. If a service is down now, another message follows.`;
  return {
    ...message,
    level: message.level === "critical" && !raisesOutage(message) ? "warning" : message.level,
    headline: `from a split that has ended: ${message.headline}`,
    text: `${note}\n\n${message.text}`,
  };
}

export function raisesOutage({ problems }: VerdictMessage): boolean {
  return problems.some(({ isNew, level }) => isNew && level === "critical");
}

/** Returns the message that tests an alert from this node. */
export function testMessage(node: string): VerdictMessage {
  const text =
    "This is a test. You will get a message when a service is down, after a failover, and when all is well again.";
  return { level: "test", headline: `${node} can send alerts`, text, problems: [], failovers: [] };
}

/** An alarm has the level of the whole verdict, so that a new warning does not read as the end of an outage. */
function findLevel({ raised, failovers }: News, problems: readonly ReportedProblem[]): MessageLevel {
  const level = worstLevel([...raised, ...failovers]);
  if (level === "ok") return "resolved";
  return level === "notice" ? level : worstLevel([...problems, ...failovers]);
}

export function worstLevel(items: readonly { readonly level: MessageLevel }[]): MessageLevel {
  return MESSAGE_LEVELS.findLast((level) => items.some((each) => each.level === level)) ?? "ok";
}

/** A failover needs no alarm of its own if it has ended a reported outage, or has cured its service at no cost. */
function isPartOfRecovery({ service, outageMs }: Failover, ended: News["ended"], recoveries: readonly Item[]): boolean {
  const wasDown = ended.some((each) => each.service === service && meansDown(each));
  return recoveries.some((each) => each.service === service) && (wasDown || !outageMs);
}

/** Returns whether the report says that a service is down. For an optional service, that is only a defect. */
export function meansDown({ service, effect }: ReportedProblem): boolean {
  return service !== undefined && (effect === "outage" || effect === "defect");
}

/** Returns one item for problems that share a line of the status, if all of them are new. */
function describeRaised(raised: readonly ReportedProblem[], { problems }: Observation): ReportedProblem[] {
  const ids = new Set(raised.map(({ id }) => id));
  const olderLines = new Set(problems.flatMap(({ id, line, isCovered }) => (ids.has(id) || isCovered ? [] : line)));
  const lines = new Map(problems.flatMap(({ id, line }) => (olderLines.has(line) ? [] : [[id, line] as const])));
  return distinct(raised.map((each) => (each.service ? each : { ...each, title: lines.get(each.id) ?? each.title })));
}

function distinct<T extends Item>(items: readonly T[]): T[] {
  return [...Map.groupBy(items, ({ title }) => title).values()].map((alike) => at(alike, 0));
}

/** Returns the ends of problems. Those of services that are up again come first, and only they name their service. */
function describeEnds({ ended, raised, lasting, held }: News, { services }: Observation): Item[] {
  const isReplaced = ({ service }: Item) =>
    service !== undefined && [...raised, ...lasting, ...held].some((each) => each.service === service);
  const isUp = ({ service }: Item) => services.some((each) => each.name === service && each.isUp);
  // A problem whose effect has only become milder is not resolved.
  const milder = new Map(lasting.map(({ id, title }) => [id, `less severe now: ${title}`]));
  const over = ended.filter((each) => !isReplaced(each) && !milder.has(each.id));
  const recovered = new Set(over.filter(isUp).map(({ service }) => service));
  const others = (over.length > 0 ? over : ended).filter(({ service }) => !recovered.has(service));
  return [
    ...[...recovered].map((service) => ({ title: `${service} is up again`, service })),
    ...distinct(others).map(({ id, title, group }) => ({ title: milder.get(id) ?? title, group })),
  ];
}

/** Returns the first title, and the number of other services that the items concern, or of other problems of its kind. */
function summarize([first, ...others]: readonly Item[]): string {
  const services = new Set(others.flatMap(({ service }) => (service !== first?.service && service) || []));
  const alike = others.filter(({ group }) => group !== undefined && group === first?.group).length;
  const title = toLine(first?.title ?? "", MAX_HEADLINE_LENGTH);
  if (services.size > 0) return `${title} (and ${services.size} more ${services.size > 1 ? "services" : "service"})`;
  return alike > 0 ? `${title} (and ${alike} more)` : title;
}

function listItems(prefix: string, items: readonly Item[]): string[] {
  const listed = items.length > MAX_LISTED + 1 ? MAX_LISTED : items.length;
  const omitted = items.slice(listed).map(({ service, title }) => service ?? title);
  return [
    ...items.slice(0, listed).map(({ title }) => prefix + title),
    ...(omitted.length > 0 ? [`${prefix}${omitted.length} more: ${omitted.join(", ")}`] : []),
  ];
}

/** Agents and peers supply parts of the text, and must not add a line to it. */
function toLine(text: string, length: number): string {
  return truncate(printable(text), length);
}
