import assert from "node:assert/strict";
import { test } from "node:test";
import { type Gauge, judgeGrowth } from "../../../../lab/bench/growth.js";

function grows(unit: Gauge["unit"], valueAt: (sample: number) => number): boolean {
  const values = Array.from({ length: 200 }, (_, sample) => valueAt(sample));
  return judgeGrowth(new Map([["gauge", { unit, values }]])).problems.length > 0;
}

test("steady growth is a leak, but a cache that fills and a saw tooth are not", () => {
  assert.equal(
    grows("MiB", (sample) => 60 + sample / 4),
    true,
  );
  assert.equal(
    grows("count", (sample) => 20 + Math.floor(sample / 8)),
    true,
  );
  assert.equal(
    grows("MiB", (sample) => 60 + Math.min(sample, 80)),
    false,
  );
  assert.equal(
    grows("MiB on disk", (sample) => 1 + (sample % 10)),
    false,
  );
});

test("a log may grow, but not ever faster", () => {
  assert.equal(
    grows("MiB in total", (sample) => sample),
    false,
  );
  assert.equal(
    grows("MiB in total", (sample) => sample ** 3),
    true,
  );
});

test("a store with a limit may fill, but never exceed it", () => {
  const judge = (values: number[]) => judgeGrowth(new Map([["files", { unit: "count", values, limit: 100 }]])).problems;
  assert.deepEqual(judge([10, 40, 70, 100]), []);
  assert.deepEqual(judge([101, 90, 90, 90]), ["files reached 101, but its limit is 100 (count)"]);
});
