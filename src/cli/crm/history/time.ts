/**
 * Parses the time arguments of `crm history` and `crm report`: `2026-11-21 09:28[:33]` (or with a T), `09:28[:33]` for
 * today, a duration such as `2h` for that long ago, or `now`. All are in local time.
 */
import { parseDuration } from "../../../core/model/duration.js";
import { usageError } from "../../common/command-error.js";

/**
 * Returns the time that a date, a time of day, an age or `now` stands for. `now` and the result are in milliseconds
 * since the epoch. Throws CommandError for an invalid time.
 */
export function parseTimeArgument(text: string, now: number): number {
  if (text === "now") return now;
  const timeOfDay = /^(\d{1,2}):(\d{2})(?::(\d{2}))?$/.exec(text);
  if (timeOfDay)
    return new Date(now).setHours(Number(timeOfDay[1]), Number(timeOfDay[2]), Number(timeOfDay[3] ?? 0), 0);
  if (/^\d{4}-\d{2}-\d{2}(?:[T ]\d{2}:\d{2}(?::\d{2})?)?$/.test(text)) {
    const epochMs = Date.parse(text.length === 10 ? `${text}T00:00` : text.replace(" ", "T"));
    if (Number.isFinite(epochMs)) return epochMs;
  }
  const durationMs = parseDuration(text);
  if (durationMs !== undefined && /[a-z]/i.test(text)) return now - durationMs;
  throw usageError(`invalid time '${text}': use 2026-11-21T09:28, 09:28 (today), 2h (two hours ago) or now`);
}
