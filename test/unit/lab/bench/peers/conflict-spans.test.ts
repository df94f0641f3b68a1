import assert from "node:assert/strict";
import { test } from "node:test";
import { conflictSpans } from "../../../../../lab/bench/peers/conflict-spans.js";

test("consecutive samples merge into one span, and a long gap starts a new one", () => {
  const samplesAt = (...times: readonly number[]) => times.map((atMs) => ({ atMs }));
  assert.deepEqual(conflictSpans([]), []);
  assert.deepEqual(conflictSpans(samplesAt(100)), [{ fromMs: 50, toMs: 100 }]);
  assert.deepEqual(conflictSpans(samplesAt(100, 300, 700)), [{ fromMs: 50, toMs: 700 }]);
  const separateSpans = [
    { fromMs: 50, toMs: 300 },
    { fromMs: 8950, toMs: 9000 },
  ];
  assert.deepEqual(conflictSpans(samplesAt(100, 300, 9000)), separateSpans, "one node held the address in between");
});
