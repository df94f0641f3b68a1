import assert from "node:assert/strict";
import { test } from "node:test";
import { type PenaltyKind, penaltyOn } from "../../../../../../src/core/resources/scheduler/compile/penalties.js";

const WORST_FIRST: readonly PenaltyKind[] = [
  "serves-nobody",
  "lacks-all",
  "not-ready",
  "cut-off",
  "unreachable",
  "lacks-some",
  "replica",
  "no-better",
  "unconfirmed",
  "serves-some",
];

function combine(...kinds: readonly PenaltyKind[]) {
  const penalties = kinds.map((kind) => ({ kind, node: 0, source: { kind: "not-ready", reason: kind } as const }));
  const term = penaltyOn({ penalties }, 0);
  assert.ok(term);
  return term;
}

test("of each pair of problems, the worse one weighs more and explains a node that has both", () => {
  for (const [index, worse] of WORST_FIRST.entries())
    for (const milder of WORST_FIRST.slice(index + 1)) {
      assert.ok(combine(worse).score < combine(milder).score, `${worse} and ${milder}`);
      assert.deepEqual(combine(milder, worse), combine(worse, milder));
      assert.deepEqual(combine(milder, worse).source, combine(worse).source);
    }
});

test("obstacles count once, and the faults of a service add up", () => {
  assert.equal(combine("replica", "cut-off", "not-ready").score, combine("not-ready").score);
  assert.equal(combine("replica", "serves-some").score, combine("replica").score + combine("serves-some").score);
  assert.equal(combine("serves-nobody", "serves-nobody").score, 2 * combine("serves-nobody").score);
});
