import assert from "node:assert/strict";
import { test } from "node:test";
import { parseTimeRange } from "../../../../../src/cli/crm/history/time.js";

const HOUR_MS = 3_600_000;

/** Returns the ends of the range as `MM-DDTHH:MM` in UTC. `now` has that form too. */
function range(zone: string, now: string, from?: string, to?: string): string {
  const previous = process.env.TZ;
  process.env.TZ = zone;
  try {
    const { since, until } = parseTimeRange({ from, to }, Date.parse(`2026-${now}Z`), HOUR_MS);
    return [since, until]
      .filter(Number.isFinite)
      .map((time) => new Date(time).toISOString().replace(/^2026-|(:00)?\.000Z$/g, ""))
      .join(" ");
  } finally {
    if (previous === undefined) delete process.env.TZ;
    else process.env.TZ = previous;
  }
}

test("a time is a date, a time of day or an age, in local time", () => {
  for (const [text, expected] of [
    ["now", "11-21T09:28"],
    ["2h", "11-21T07:28"],
    ["8:05", "11-21T07:05"],
    ["08:05:07", "11-21T07:05:07"],
    ["23:00", "11-20T22:00"],
    ["today", "11-20T23:00"],
    ["yesterday", "11-19T23:00"],
    ["Yesterday 23:00", "11-20T22:00"],
    ["2026-11-19", "11-18T23:00"],
    ["2026-11-19 23:01", "11-19T22:01"],
    ["2026-11-19T23:01:02", "11-19T22:01:02"],
    ["2026-11-19T23:01:02.000Z", "11-19T23:01:02"],
    ["2026-11-19T23:01-05:30", "11-20T04:31"],
  ])
    assert.equal(range("Europe/Berlin", "11-21T09:28", text), expected, text);
  for (const text of ["", "90", "2026-13-01", "2026-02-30", "25:00", "09:60", "yesterday 9", "noon"])
    assert.throws(() => range("UTC", "11-21T09:28", text), /invalid time/, text);
});

test("times of day select the latest such range", () => {
  for (const [now, from, to, expected] of [
    ["11-21T02:00", "23:00", "06:00", "11-20T23:00 11-21T06:00"],
    ["11-21T07:00", "23:00", "06:00", "11-20T23:00 11-21T06:00"],
    ["11-21T23:30", "23:00", "06:00", "11-20T23:00 11-21T06:00"],
    ["11-21T07:00", "22:00", "24:00", "11-20T22:00 11-21T00:00"],
    ["11-21T09:30", "09:00", "10:00", "11-21T09:00 11-21T10:00"],
    ["11-21T09:30", "09:00", "yesterday 10:00", "11-20T09:00 11-20T10:00"],
    ["11-21T09:30", "yesterday", "today", "11-20T00:00 11-21T00:00"],
    ["11-21T09:30", undefined, "06:00", "11-21T05:00 11-21T06:00"],
  ] as const)
    assert.equal(range("UTC", now, from, to), expected, `${from} to ${to} at ${now}`);
});

test("a change of the clocks hides no part of the range", () => {
  assert.equal(range("Europe/Berlin", "03-29T08:00", "23:00", "06:00"), "03-28T22:00 03-29T04:00");
  assert.equal(range("Europe/Berlin", "03-29T08:00", "02:30", "03:15"), "03-29T00:30 03-29T01:15");
  assert.equal(range("Europe/Berlin", "10-25T08:00", "02:10", "02:20"), "10-25T00:10 10-25T01:20");
  assert.equal(range("Europe/Berlin", "10-25T22:30", "yesterday", "today"), "10-23T22:00 10-24T22:00");
});

test("a range in which nothing can have happened is an error", () => {
  assert.throws(() => range("UTC", "11-21T09:00", "1h", "2h"), /08:00:00\) must be earlier than the end time/);
  assert.throws(() => range("UTC", "11-21T09:00", "10:00", "10:00"), /must be earlier/);
  assert.throws(() => range("UTC", "11-21T09:00", "today 10:00"), /is in the future/);
});
