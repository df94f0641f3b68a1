import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeClaimEnds } from "../../../../../src/core/cluster/lease/takeover.js";

test("the latest end of a claim counts, whichever member reports it and whenever", () => {
  const reports = [
    { node: "a", claimLeftMs: 100 },
    { node: "b", claimLeftMs: 700 },
    { node: "b", claimLeftMs: 200 },
    { node: "c", claimLeftMs: -1300 },
  ];
  const before = { a: 1500, b: 1100, d: 900 };
  const expected = { a: 1500, b: 1700, c: -300, d: 900 };
  assert.deepEqual(mergeClaimEnds(before, reports, 1000), expected);
  assert.deepEqual(mergeClaimEnds(before, reports.toReversed(), 1000), expected);
});
