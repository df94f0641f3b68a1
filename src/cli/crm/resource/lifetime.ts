/**
 * Parses the lifetime of a move or ban: an ISO 8601 duration (`PT10M`, `P1D`), a date and time, or a duration such as
 * `1h`.
 */
import { parseDuration } from "../../../core/model/duration.js";
import { fixedLengthMs, parseIsoDuration } from "../../../core/model/iso8601.js";

const DATE = /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:?\d\d)?)?$/;

/** Whether a positional argument looks like a lifetime rather than a node name. */
export function isLifetime(word: string): boolean {
  return /^P[\dT]/.test(word) || /^\d{4}-\d\d-\d\d/.test(word);
}

/** Returns the expiry time as ISO 8601 in UTC, or undefined if it is invalid or in the past. `now` is in epoch ms. */
export function lifetimeExpiry(word: string, now: number): string | undefined {
  const end = isoDurationExpiry(word, now) ?? dateExpiry(word) ?? plainDurationExpiry(word, now);
  if (end === undefined || !(end > now) || end > Date.UTC(9999, 11, 31)) return undefined;
  return new Date(end).toISOString().replace(/\.\d+Z$/, "Z");
}

/** Years and months follow the calendar, whereas `parseDuration` gives them a fixed length. */
function isoDurationExpiry(word: string, now: number): number | undefined {
  const duration = parseIsoDuration(word.replace(/T$/, ""));
  if (!duration) return undefined;
  const end = new Date(now);
  end.setUTCFullYear(end.getUTCFullYear() + duration.years, end.getUTCMonth() + duration.months);
  return end.getTime() + fixedLengthMs(duration);
}

/** A date without a time zone is in local time. */
function dateExpiry(word: string): number | undefined {
  const end = DATE.test(word) ? Date.parse(word.includes(":") ? word : `${word}T00:00`) : Number.NaN;
  return Number.isNaN(end) ? undefined : end;
}

function plainDurationExpiry(word: string, now: number): number | undefined {
  const ms = parseDuration(word);
  return ms === undefined ? undefined : now + ms;
}
