/** The translated scores select the same node as VRRP's priorities. */
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { type Candidate, computeScores } from "../../../../src/formats/keepalived/election.js";

const CHECKS = ["a", "b"] as const;

/** keepalived.conf(5): a positive weight applies while the check passes, and a negative one while it fails. */
function vrrpPriority({ priority, weights }: Candidate, passing: ReadonlySet<string>): number {
  return [...weights].reduce((sum, [name, weight]) => sum + (weight > 0 === passing.has(name) ? weight : 0), priority);
}

const anyCandidates = fc
  .tuple(fc.tuple(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 1, max: 60 })), fc.integer({ min: 2, max: 3 }))
  .chain(([sizes, count]) => {
    // Real configurations sometimes use a different sign on each node.
    const weights = fc.tuple(...sizes.map((size) => fc.constantFrom(size, -size)));
    const candidate = fc.record({ priority: fc.integer({ min: 122, max: 132 }), weights });
    return fc.array(candidate, { minLength: count, maxLength: count });
  })
  .map((candidates) =>
    candidates.map(({ priority, weights }, index): Candidate => {
      const named = CHECKS.map((name, at) => [name, weights[at] ?? 1] as const);
      return { node: `lb${index}`, priority, nopreempt: false, hasPreemptDelay: false, weights: new Map(named) };
    }),
  );
const passingChecks = fc.array(fc.subarray([...CHECKS]), { minLength: 3, maxLength: 3 });

test("score differences equal priority differences for any combination of check results", () => {
  fc.assert(
    fc.property(anyCandidates, passingChecks, (candidates, passing) => {
      const { locations, checks } = computeScores(candidates);
      const offsets = candidates.map((candidate, index) => {
        const passed = new Set<string>(passing[index]);
        const score = [...passed].reduce(
          (sum, name) => sum + (checks.get(name) ?? 0),
          locations.get(candidate.node) ?? 0,
        );
        return score - vrrpPriority(candidate, passed);
      });
      assert.equal(new Set(offsets).size, 1, `${offsets}`);
    }),
  );
});

test("detects checks whose failure cannot move the address", () => {
  const candidate = (node: string, priority: number, weight: number, nopreempt = false): Candidate => {
    return { node, priority, nopreempt, hasPreemptDelay: false, weights: new Map([["a", weight]]) };
  };
  assert.deepEqual([...computeScores([candidate("lb1", 100, -5), candidate("lb2", 95, -5)]).ineffectiveChecks], ["a"]);
  assert.deepEqual([...computeScores([candidate("lb1", 100, -6), candidate("lb2", 95, -6)]).ineffectiveChecks], []);
  assert.deepEqual(
    [...computeScores([candidate("lb1", 100, -50, true), candidate("lb2", 95, -50, true)]).ineffectiveChecks],
    ["a"],
  );
  assert.deepEqual([...computeScores([candidate("lb1", 100, 0), candidate("lb2", 95, 0)]).ineffectiveChecks], []);
});
