import assert from "node:assert/strict";
import { test } from "node:test";
import { formatTable, summarize } from "../../../../lab/bench/series.js";

test("summarize handles odd, even and empty lists", () => {
  assert.deepEqual(summarize([5, 1, 9]), { median: 5, min: 1, max: 9 });
  assert.deepEqual(summarize([10, 2, 4, 100]), { median: 7, min: 2, max: 100 });
  assert.deepEqual(summarize([3]), { median: 3, min: 3, max: 3 });
  assert.equal(summarize([]), undefined);
});

test("a table aligns the label, summary, unit and count in columns", () => {
  const lines = formatTable([
    { label: "token 250 ms", unit: "ms", values: [251.23, 260] },
    { label: "memory", unit: "MiB", values: [63.55] },
    { label: "never", unit: "", values: [] },
  ]);
  assert.deepEqual(lines, [
    "              median   min   max       n",
    "token 250 ms     256   251   260  ms   2",
    "memory          63.5  63.5  63.5  MiB  1",
    "never              -     -     -       0",
  ]);
});
