/** Parses and formats durations: `20s`, `500ms`, `2min`, `1h`, ISO 8601 (`PT10S`), or a bare number of seconds. */
export type Millis = number;

const UNITS: Readonly<Record<string, number>> = {
  "": 1000,
  us: 0.001,
  usec: 0.001,
  ms: 1,
  msec: 1,
  s: 1000,
  sec: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  hr: 3_600_000,
};

const DAY_MS = 86_400_000;
export const MAX_DURATION_DAYS = 10_000;

/** ISO 8601. Existing configurations omit the `T` (`P10S`), but `M` means minutes only after `T` or hours. */
const ISO_DURATION =
  /^P(?=.)(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?=.))?(?:(\d+)H)?(?:(?<=[TH])(\d+)M)?(?:(\d+)S)?$/;
/** The unit of each group of `ISO_DURATION`. A year counts as 365 days and a month as 30. */
const ISO_UNITS = [365 * DAY_MS, 30 * DAY_MS, 7 * DAY_MS, DAY_MS, 3_600_000, 60_000, 1000];

/** Whether a duration is between 0 and `MAX_DURATION_DAYS`. False for NaN. */
export function isValidDuration(ms: number): boolean {
  return ms >= 0 && ms <= MAX_DURATION_DAYS * DAY_MS;
}

/** Whole milliseconds, or undefined if the text is not a duration between 0 and `MAX_DURATION_DAYS`. */
export function parseDuration(text: string): Millis | undefined {
  const iso = parseIsoDurationFields(text.trim());
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/.exec(text.trim().toLowerCase()) ?? [];
  const ms = iso
    ? ISO_UNITS.reduce((total, unitMs, index) => total + unitMs * (iso[index] ?? 0), 0)
    : Math.round(Number(amount) * Number(UNITS[unit]));
  return isValidDuration(ms) ? ms : undefined;
}

/** Splits an ISO 8601 duration into years, months, weeks, days, hours, minutes and seconds, for calendar arithmetic. */
export function parseIsoDurationFields(text: string): readonly number[] | undefined {
  return ISO_DURATION.exec(text)
    ?.slice(1)
    .map((field) => Number(field ?? 0));
}

/** Formats a duration so that it parses back to the same value: `10s`, `500ms`, `0s`. */
export function formatDuration(ms: Millis): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** Formats a rounded duration for messages: `90 s`, `12 min`, `3 h`. */
export function formatRoundedDuration(ms: Millis): string {
  const seconds = Math.ceil(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}
