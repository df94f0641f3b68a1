import assert from "node:assert/strict";
import { test } from "node:test";
import { parseTimeArgument } from "../../../../../src/cli/crm/history/time.js";

test("a time is a date, a time of today or an age, in local time", () => {
  const local = (time: string) => Date.parse(`2026-11-${time}`);
  const now = local("21T09:28:33.500");
  const cases = [
    ["now", "21T09:28:33.500"],
    ["2h", "21T07:28:33.500"],
    ["8:05", "21T08:05"],
    ["08:05:07", "21T08:05:07"],
    ["2026-11-19", "19T00:00"],
    ["2026-11-19 23:01", "19T23:01"],
    ["2026-11-19T23:01:02", "19T23:01:02"],
  ] as const;
  for (const [text, expected] of cases) assert.equal(parseTimeArgument(text, now), local(expected), text);
  for (const text of ["90", "2026-13-01", "noon"]) assert.throws(() => parseTimeArgument(text, now), /invalid time/);
});
