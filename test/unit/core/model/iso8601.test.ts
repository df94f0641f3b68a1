import assert from "node:assert/strict";
import { test } from "node:test";
import {
  addDuration,
  addMonths,
  calendarFields,
  parseIsoDuration,
  parseTime,
} from "../../../../src/core/model/iso8601.js";

test("calendar, ordinal and week dates are parsed in both formats", () => {
  const dates = ["2021-01-01", "20210101", "2021-001", "2021001", "2020-W53-5", "2020W535"];
  const times = ["2020-12-31T24:00", "2020-12-31 19:00:00 -05:00", "20210101T053000+0530", "2021-01-01T00:00:00.9Z"];
  for (const text of [...dates, ...times]) assert.equal(parseTime(text), Date.UTC(2021, 0, 1), text);
});

test("nonexistent dates and times are refused", () => {
  const dates = ["", "2021", "2021-02-29", "2021-13-01", "2021-366", "2021-000", "2021-W53-1", "2021-W10-8"];
  for (const text of [...dates, "2021-01-01T24:01", "2021-01-01T10:60"]) assert.equal(parseTime(text), undefined, text);
});

test("the first days of a year can belong to the previous week year", () => {
  const { years, weekyears, weeks, weekdays, yeardays } = calendarFields(Date.UTC(2021, 0, 3, 23));
  assert.deepEqual([years, weekyears, weeks, weekdays, yeardays], [2021, 2020, 53, 7, 3]);
});

test("the moon is new at a solar eclipse and full at a lunar eclipse", () => {
  assert.equal(calendarFields(Date.UTC(2024, 3, 8)).moon, 0);
  assert.equal(calendarFields(Date.UTC(2018, 6, 27)).moon, 4);
});

test("adding months keeps the time of day and stops at the end of a shorter month", () => {
  assert.equal(addMonths(Date.UTC(2020, 0, 31, 9), 1), Date.UTC(2020, 1, 29, 9));
  assert.equal(addMonths(0, 999_999_999), Number.POSITIVE_INFINITY);
});

test("a duration adds calendar months first, then its fixed units", () => {
  const duration = parseIsoDuration("P1M1DT2M");
  assert.ok(duration);
  assert.equal(addDuration(Date.UTC(2020, 0, 31), duration), Date.UTC(2020, 2, 1, 0, 2));
});
