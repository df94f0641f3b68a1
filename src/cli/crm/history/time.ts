/**
 * Parses the time range of `crm history` and `crm report`. A time is a date with an optional time of day, as in
 * `2026-11-21 09:28[:33]` or `yesterday 23:00`, a time of day alone, a duration such as `2h` for that long ago, or `now`.
 *
 * Times are local unless they have an offset. A "wall time" here is a reading of the local clock, stored as if it were
 * UTC, so that every day has 24 hours. Temporal is not used, because a TZ such as `CET-1` names no zone that it knows.
 */
import { type Millis, parseDuration } from "../../../core/model/duration.js";
import { usageError } from "../../common/command-error.js";
import { formatTimestamp } from "./format.js";

/** In milliseconds since the epoch. Both ends are included, and may be infinite. */
export interface TimeRange {
  readonly since: number;
  readonly until: number;
}

type Edge = "start" | "end";

const DAY_MS = 86_400_000;
const TIME_OF_DAY = /^(\d{1,2}):([0-5]\d)(?::([0-5]\d(?:\.\d{1,3})?))?$/;
const DATE_AND_TIME = /^(today|yesterday|\d{4}-\d{2}-\d{2})(?:(?:t|\s+)([\d:.]+)(z|[+-]\d{2}:\d{2})?)?$/;

/**
 * Returns the range between two arguments. Without `to` it has no end, and without `from` it begins `defaultSpanMs` before
 * its end or `now`. Throws CommandError for an invalid time, or a range in which nothing can have happened.
 */
export function parseTimeRange(
  { from, to }: { readonly from?: string | undefined; readonly to?: string | undefined },
  now: number,
  defaultSpanMs: Millis,
): TimeRange {
  const start = parseTimeOfDay(from);
  const end = parseTimeOfDay(to);
  const today = startOfDay(now);
  // 09:00 to 10:00 means yesterday until it is 09:00. 23:00 to 06:00 always ends today.
  const isYesterday = start !== undefined && end !== undefined && start <= end && toEpoch(today + start, "start") > now;
  const endDay = isYesterday ? today - DAY_MS : today;
  const until = to === undefined ? Number.POSITIVE_INFINITY : parseTime(to, "end", now, endDay);
  const latest = Math.min(until, now);
  if (from === undefined) return { since: latest - defaultSpanMs, until };

  const lastDay = startOfDay(latest);
  const startDay = toEpoch(lastDay + (start ?? 0), "start") > latest ? lastDay - DAY_MS : lastDay;
  const since = parseTime(from, "start", now, startDay);
  if (since > now) throw usageError(`the start time (${describe(since)}) is in the future: give an earlier one`);
  if (since >= until)
    throw usageError(`the start time (${describe(since)}) must be earlier than the end time (${describe(until)})`);
  return { since, until };
}

/** `day` is the wall time of the midnight to which a time of day without a date refers. */
function parseTime(argument: string, edge: Edge, now: number, day: number): number {
  const text = argument.trim().toLowerCase();
  if (text === "now") return now;
  const timeOfDay = parseTimeOfDay(text);
  if (timeOfDay !== undefined) return toEpoch(day + timeOfDay, edge);
  const time = parseDateAndTime(text, edge, now);
  if (!Number.isNaN(time)) return time;
  const ageMs = parseDuration(argument);
  if (ageMs !== undefined && /[a-z]/.test(text)) return Math.max(0, now - ageMs);
  throw usageError(
    `invalid time '${argument}': use 2026-11-21T09:28, 09:28, yesterday, 'yesterday 23:00', 2h (two hours ago) or now`,
  );
}

/** Returns NaN if the text is invalid. */
function parseDateAndTime(text: string, edge: Edge, now: number): number {
  const [, date = "", time = "0:00", offset] = DATE_AND_TIME.exec(text) ?? [];
  const wallTime = parseDate(date, now) + (parseTimeOfDay(time) ?? Number.NaN);
  return offset ? wallTime + Date.parse(`1970-01-01T00:00${offset.toUpperCase()}`) : toEpoch(wallTime, edge);
}

/** Returns the wall time at which the day begins, or NaN. */
function parseDate(text: string, now: number): number {
  if (text === "today") return startOfDay(now);
  if (text === "yesterday") return startOfDay(now) - DAY_MS;
  const date = new Date(`${text}T00:00Z`);
  // Date would take February 30 for a day in March.
  return date.getUTCDate() === Number(text.slice(-2)) ? date.getTime() : Number.NaN;
}

/** Returns the time since midnight, up to 24:00. */
function parseTimeOfDay(text = ""): Millis | undefined {
  const [, hours, minutes, seconds = 0] = TIME_OF_DAY.exec(text.trim()) ?? [];
  const ms = Math.round(((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000);
  return ms <= DAY_MS ? ms : undefined;
}

function startOfDay(epochMs: number): number {
  return Math.floor((epochMs + offsetAt(epochMs)) / DAY_MS) * DAY_MS;
}

/** Where a change of the clocks repeats or skips the wall time, returns the reading that makes the range wider. */
function toEpoch(wallTime: number, edge: Edge): number {
  const readings = [wallTime - DAY_MS, wallTime + DAY_MS].map((nearby) => wallTime - offsetAt(nearby));
  const exact = readings.filter((epochMs) => epochMs + offsetAt(epochMs) === wallTime);
  const candidates = exact.length > 0 ? exact : readings;
  return edge === "start" ? Math.min(...candidates) : Math.max(...candidates);
}

function offsetAt(epochMs: number): Millis {
  return -new Date(epochMs).getTimezoneOffset() * 60_000;
}

function describe(epochMs: number): string {
  return formatTimestamp(epochMs).slice(0, 19);
}
