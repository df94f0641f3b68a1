import assert from "node:assert/strict";
import { test } from "node:test";
import { checkHistory, type History, type Outcome, type Write } from "../../../../lab/chaos/history.js";

function write(outcome: Outcome, value?: string, key = "k"): Write {
  return { key, outcome, node: "a", time: 0, message: "", ...(value && { value }) };
}

const BASELINE = write("committed", undefined, "other");
const ACTIVE = { resource: "r", node: "a", from: 0, to: 10 };

function violations(history: Partial<History>): readonly (string | undefined)[] {
  const problems = checkHistory({ writes: [BASELINE], activities: [ACTIVE], finalValues: { a: {} }, ...history });
  return problems.map((problem) => problem.split(":")[0]);
}

const CASES: readonly [title: string, writes: readonly Write[], final: string | undefined, violation?: string][] = [
  ["a committed write is present", [write("committed", "1")], "1"],
  ["an unknown write is present", [write("unknown", "1")], "1"],
  ["an unknown write is absent", [write("unknown", "1")], undefined],
  ["an unknown write is present, its repetition refused", [write("unknown", "1"), write("not-applied", "1")], "1"],
  ["a committed write is absent", [write("committed", "1")], undefined, "lost write"],
  ["an unknown write overtakes a committed deletion", [write("unknown", "1"), write("committed")], "1", "lost write"],
  ["a refused write is present", [write("not-applied", "1")], "1", "refused write applied"],
  [
    "a refused deletion took effect",
    [write("committed", "1"), write("not-applied")],
    undefined,
    "refused write applied",
  ],
];

for (const [title, writes, finalValue, violation] of CASES) {
  test(`${title}: ${violation ?? "accepted"}`, () => {
    const found = violations({
      writes: [BASELINE, ...writes],
      finalValues: { a: finalValue ? { k: finalValue } : {} },
    });
    assert.deepEqual(found, violation ? [violation] : []);
  });
}

test("nodes must agree", () => {
  assert.deepEqual(violations({ finalValues: { a: {}, b: { other: "1" } } }), ["divergence"]);
});

test("a resource may move, but not overlap", () => {
  assert.deepEqual(violations({ activities: [ACTIVE, { ...ACTIVE, node: "b", from: 11, to: 20 }] }), []);
  assert.deepEqual(violations({ activities: [ACTIVE, { ...ACTIVE, node: "b", resource: "s" }] }), []);
  assert.deepEqual(violations({ activities: [ACTIVE, { ...ACTIVE, node: "b", from: 5, to: 5 }] }), ["double start"]);
});

test("an empty run does not pass", () => {
  assert.deepEqual(violations({ writes: [], activities: [] }), ["no evidence", "no evidence"]);
});
