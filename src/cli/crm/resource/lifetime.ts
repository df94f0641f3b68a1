/**
 * Parses the lifetime of a move or ban: an ISO 8601 duration (`PT10M`, `P1D`), a date and time, or a duration such as
 * `1h`.
 */
import { parseDuration } from "../../../core/model/duration.js";
import { addMonths, fixedLengthMs, parseIsoDuration } from "../../../core/model/iso8601.js";

const DATE_PATTERN = /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:?\d\d)?)?$/;

/** Whether a positional argument looks like a lifetime rather than a node name. */
export function isLifetime(text: string): boolean {
  return /^P[\dT]/.test(text) || /^\d{4}-\d\d-\d\d/.test(text);
}

/** Returns the expiry time as ISO 8601 in UTC, or undefined if it is invalid or in the past. `now` is in epoch ms. */
export function lifetimeExpiry(text: string, now: number): string | undefined {
  const expiry = isoDurationExpiry(text, now) ?? dateExpiry(text) ?? plainDurationExpiry(text, now);
  if (expiry === undefined || !(expiry > now) || expiry > Date.UTC(9999, 11, 31)) return undefined;
  return new Date(expiry).toISOString().replace(/\.\d+Z$/, "Z");
}

/** Years and months follow the calendar, whereas `parseDuration` gives them a fixed length. */
function isoDurationExpiry(text: string, now: number): number | undefined {
  const duration = parseIsoDuration(text.replace(/T$/, ""));
  if (!duration) return undefined;
  return addMonths(now, 12 * duration.years + duration.months) + fixedLengthMs(duration);
}

/** A date without a time zone is in local time. */
function dateExpiry(text: string): number | undefined {
  const expiry = DATE_PATTERN.test(text) ? Date.parse(text.includes(":") ? text : `${text}T00:00`) : Number.NaN;
  return Number.isNaN(expiry) ? undefined : expiry;
}

function plainDurationExpiry(text: string, now: number): number | undefined {
  const durationMs = parseDuration(text);
  return durationMs === undefined ? undefined : now + durationMs;
}
