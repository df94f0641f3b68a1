import assert from "node:assert/strict";
import { test } from "node:test";
import { conflictSpans, countMoves } from "../../../../lab/measure/answer-history.js";

const HISTORY = [["a"], [], ["a"], ["a", "b"], ["b"], ["a", "b"]].map((machines, index) => {
  return { atMs: index * 100, machines };
});

test("a conflict lasts until the next change or the end of the window", () => {
  assert.deepEqual(conflictSpans(HISTORY, { fromMs: 0, toMs: 250 }), []);
  assert.deepEqual(conflictSpans(HISTORY, { fromMs: 350, toMs: 900 }), [
    { fromMs: 350, toMs: 400 },
    { fromMs: 500, toMs: 900 },
  ]);
});

test("a gap in the answers of one machine is not a move", () => {
  assert.equal(countMoves(HISTORY, { fromMs: 0, toMs: 350 }), 0);
  assert.equal(countMoves(HISTORY, { fromMs: 350, toMs: 900 }), 1);
});
