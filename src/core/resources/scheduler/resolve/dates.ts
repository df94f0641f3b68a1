/**
 * Date conditions of rules (Pacemaker Explained, "Date/Time Expressions"), at a resolution of one second.
 *
 * Quorate rule: dates without an offset and date specifications are in UTC, so that every DC gets the same result.
 */
import type { DateCondition, Values } from "../../../cib/configuration.js";
import {
  addDuration,
  calendarDuration,
  calendarFields,
  DAY,
  HOUR,
  MINUTE,
  parseTime,
  SECOND,
} from "../../../model/iso8601.js";
import { memoize } from "../../../model/records.js";

const FOREVER = Number.POSITIVE_INFINITY;

/**
 * Returns whether the condition holds at `now` (milliseconds since the epoch). It does not if a date or range that it
 * needs is missing or invalid.
 */
export function dateHolds(condition: DateCondition, now: number): boolean {
  if (condition.operation === "date_spec") return condition.spec !== undefined && matchesSpec(condition.spec, now);
  const { from, until } = periodOf(condition);
  return from <= now && now < until;
}

/**
 * Returns a time after `now` before which the condition keeps its value; infinite if it never changes. Times are in
 * milliseconds since the epoch.
 */
export function nextDateChange(condition: DateCondition, now: number): number {
  if (condition.operation === "date_spec") return nextSpecChange(condition.spec ?? {}, now);
  const { from, until } = periodOf(condition);
  return from < until ? Math.min(...[from, until].filter((time) => time > now)) : FOREVER;
}

/** Returns the half-open interval in which a condition holds. An invalid bound is NaN, which fails every comparison. */
export const periodOf = memoize(({ operation, start, end, duration }: DateCondition) => {
  const first = parseTime(start ?? "") ?? Number.NaN;
  const last = parseTime(end ?? "") ?? Number.NaN;
  if (operation === "gt") return { from: first + SECOND, until: FOREVER };
  if (operation === "lt") return { from: -FOREVER, until: last };
  if (end !== undefined) return { from: start === undefined ? -FOREVER : first, until: last + SECOND };
  return { from: first, until: duration ? addDuration(first, calendarDuration(duration)) + SECOND : FOREVER };
});

const CLOCK_UNITS = { hours: HOUR, minutes: MINUTE, seconds: SECOND };

/** Returns whether `time` matches every field of `spec` (Pacemaker Explained, "Date Specifications"). */
function matchesSpec(spec: Values, time: number): boolean {
  return Object.entries(calendarFields(time)).every(([field, value]) => {
    const range = spec[field];
    return range === undefined || inRange(value, range);
  });
}

/** Returns whether the value is in a range such as `5`, `4-6`, `3-` or `-5`. */
function inRange(value: number, range: string): boolean {
  const [low = "", high = low] = range.split("-").map((bound) => bound.trim());
  return low + high !== "" && value >= Number(low) && (high === "" || value <= Number(high));
}

/** Covers a full cycle of the seconds, minutes and hours. A change that is more days away is found by a later run. */
const LOOKAHEAD_STEPS = 60;

/**
 * Returns the earliest time after `now` at which `spec` can begin or cease to match. Quorate rule: date specifications
 * take effect on time instead of waiting for `cluster-recheck-interval`.
 */
function nextSpecChange(spec: Values, now: number): number {
  const fields = Object.entries(spec).map(([field, range]) => {
    const step = field === "seconds" || field === "minutes" || field === "hours" ? CLOCK_UNITS[field] : DAY;
    const matchesAt = (time: number) => matchesSpec({ [field]: range }, time);
    const matches = matchesAt(now);
    let change = (Math.floor(now / step) + 1) * step;
    for (let count = 0; count < LOOKAHEAD_STEPS && matchesAt(change) === matches; count++) change += step;
    return { matches, change };
  });
  // A match ends with the first field that changes, and cannot begin until every failing field has changed.
  const failing = fields.filter(({ matches }) => !matches).map(({ change }) => change);
  return failing.length > 0 ? Math.max(...failing) : Math.min(...fields.map(({ change }) => change));
}
