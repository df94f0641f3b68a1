/** ISO 8601 dates, times and durations, and calendar arithmetic. Times are epoch milliseconds, in UTC. */

export const SECOND = 1000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
const WEEK = 7 * DAY;

const DATE = /(?<year>\d{4})-?(?:(?<month>\d\d)-?(?<day>\d\d)|(?<ordinal>\d{3})|W(?<week>\d\d)(?:-?(?<weekday>\d))?)/;
const CLOCK = /(?<hour>\d\d)(?::?(?<minute>\d\d)(?::?(?<second>\d\d)(?:[.,]\d+)?)?)?/;
const OFFSET = /Z|(?<sign>[+-])(?<offsetHour>[01]\d|2[0-4])(?::?(?<offsetMinute>[0-5]\d))?/;
const TIMESTAMP = new RegExp(`^${DATE.source}(?:(?:T| +)${CLOCK.source} *(?:${OFFSET.source})?|Z)?$`, "i");

type MatchGroups = Readonly<Record<string, string | undefined>>;

/**
 * Parses a calendar (`2026-03-01`), ordinal (`2026-060`) or week date (`2026-W09-7`) in basic or extended format, with
 * an optional time and offset, or the word `epoch`. A space may precede the time and the offset. The default offset is
 * UTC, and fractions of a second are dropped. Returns undefined for anything else, including nonexistent dates.
 */
export function parseTime(text: string): number | undefined {
  if (text.trim().toLowerCase() === "epoch") return 0;
  const parts = TIMESTAMP.exec(text.trim())?.groups;
  if (!parts) return undefined;
  const date = parseDate(parts);
  const clock = parseClock(parts);
  if (date === undefined || clock === undefined) return undefined;
  const offset = Number(parts.offsetHour ?? 0) * HOUR + Number(parts.offsetMinute ?? 0) * MINUTE;
  return date + clock + (parts.sign === "-" ? offset : -offset);
}

/**
 * Returns midnight UTC of a calendar, ordinal or week date in milliseconds since 1970, or undefined if there is no such
 * date. A nonexistent date overflows into another one, so each result is checked by converting it back.
 */
function parseDate({ year, month, day, ordinal, week, weekday = "1" }: MatchGroups): number | undefined {
  if (week !== undefined) {
    // January 4 is always in week 1.
    const anchor = midnightUtc(Number(year), 1, 4);
    const time = anchor + (Number(week) - 1) * WEEK + (Number(weekday) - calendarFields(anchor).weekdays) * DAY;
    return calendarFields(time).weeks === Number(week) ? time : undefined;
  }
  const time = midnightUtc(Number(year), Number(month ?? 1), Number(day ?? ordinal));
  const { years, months } = calendarFields(time);
  return years === Number(year) && (month === undefined || months === Number(month)) ? time : undefined;
}

/**
 * Returns the time of day in milliseconds, or undefined if it is out of range. Allows a leap second, and 24:00:00 for
 * the end of the day.
 */
function parseClock({ hour = "0", minute = "0", second = "0" }: MatchGroups): number | undefined {
  const time = Number(hour) * HOUR + Number(minute) * MINUTE + Number(second) * SECOND;
  return Number(minute) < 60 && Number(second) <= 60 && time <= DAY ? time : undefined;
}

/**
 * Returns midnight UTC of a date, in milliseconds since 1970. Avoids `Date.UTC`, which maps the years 0 to 99 into the
 * 20th century.
 */
function midnightUtc(year: number, month: number, day: number): number {
  return new Date(0).setUTCFullYear(year, month - 1, day);
}

function dayOfYear(date: Date): number {
  return Math.floor((date.getTime() - midnightUtc(date.getUTCFullYear(), 1, 1)) / DAY) + 1;
}

/** Returns the components of a time, named and numbered as in Pacemaker Explained, "Date Specifications". */
export function calendarFields(time: number) {
  const date = new Date(time);
  const weekday = date.getUTCDay() || 7;
  // A week belongs to the year that contains its Thursday.
  const thursday = new Date(time + (4 - weekday) * DAY);
  return {
    seconds: date.getUTCSeconds(),
    minutes: date.getUTCMinutes(),
    hours: date.getUTCHours(),
    monthdays: date.getUTCDate(),
    weekdays: weekday,
    yeardays: dayOfYear(date),
    months: date.getUTCMonth() + 1,
    weeks: Math.ceil(dayOfYear(thursday) / 7),
    years: date.getUTCFullYear(),
    weekyears: thursday.getUTCFullYear(),
    moon: moonPhase(time),
  };
}

const KNOWN_NEW_MOON = Date.UTC(2000, 0, 6, 18, 14);
const SYNODIC_MONTH = 29.530589 * DAY;

/** Returns the mean phase at noon of that day, from 0 (new moon) through 4 (full moon) to 7. */
function moonPhase(time: number): number {
  const noon = Math.floor(time / DAY) * DAY + 12 * HOUR;
  const cycles = (noon - KNOWN_NEW_MOON) / SYNODIC_MONTH;
  return Math.round((cycles - Math.floor(cycles)) * 8) % 8;
}

/** Adds calendar months, clamping the day to the end of a shorter month. Infinite beyond the range of `Date`. */
export function addMonths(time: number, count: number): number {
  const { years, months, monthdays } = calendarFields(time);
  const day = Math.min(midnightUtc(years, months + count, monthdays), midnightUtc(years, months + count + 1, 0));
  return Number.isNaN(day) ? count * Number.POSITIVE_INFINITY : day + time - midnightUtc(years, months, monthdays);
}

/** The components of a duration, named as in Pacemaker Explained, "Durations". */
export const DURATION_FIELDS = ["years", "months", "weeks", "days", "hours", "minutes", "seconds"] as const;
export type CalendarDuration = Readonly<Record<(typeof DURATION_FIELDS)[number], number>>;

/** One group for each of `DURATION_FIELDS`. `M` means minutes only after `T` or hours. */
const DURATION =
  /^P(?=.)(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?=.))?(?:(\d+)H)?(?:(?<=[TH])(\d+)M)?(?:(\d+)S)?$/;

/** Builds a duration from decimal strings by field name. Absent fields are 0. */
export function calendarDuration(fields: MatchGroups): CalendarDuration {
  return Object.fromEntries(DURATION_FIELDS.map((name) => [name, Number(fields[name] ?? 0)])) as CalendarDuration;
}

/** Parses a duration such as `P1M` or `PT10S`. The `T` is optional, as existing configurations omit it (`P10S`). */
export function parseIsoDuration(text: string): CalendarDuration | undefined {
  const groups = DURATION.exec(text)?.slice(1);
  return groups && calendarDuration(Object.fromEntries(DURATION_FIELDS.map((name, index) => [name, groups[index]])));
}

/** Returns the length in milliseconds of a duration without its years and months, whose lengths vary. */
export function fixedLengthMs({ weeks, days, hours, minutes, seconds }: CalendarDuration): number {
  return weeks * WEEK + days * DAY + hours * HOUR + minutes * MINUTE + seconds * SECOND;
}

/** Adds a duration to a time. Years and months follow the calendar, as in `addMonths`. */
export function addDuration(time: number, duration: CalendarDuration): number {
  return addMonths(time, 12 * duration.years + duration.months) + fixedLengthMs(duration);
}
