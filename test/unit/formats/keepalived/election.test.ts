/** The translated scores select the same node as VRRP's priorities. */
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { type Candidate, elect } from "../../../../src/formats/keepalived/election.js";

const CHECKS = ["a", "b"] as const;

/** keepalived.conf(5): a positive weight applies while the check passes, and a negative one while it fails. */
function inVrrp({ priority, weights }: Candidate, well: ReadonlySet<string>): number {
  return [...weights].reduce((sum, [name, weight]) => sum + (weight > 0 === well.has(name) ? weight : 0), priority);
}

const candidates = fc
  .tuple(fc.tuple(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 1, max: 60 })), fc.integer({ min: 2, max: 3 }))
  .chain(([sizes, count]) => {
    // Real configurations sometimes use a different sign on each node.
    const weights = fc.tuple(...sizes.map((size) => fc.constantFrom(size, -size)));
    const machine = fc.record({ priority: fc.integer({ min: 122, max: 132 }), weights });
    return fc.array(machine, { minLength: count, maxLength: count });
  })
  .map((machines) =>
    machines.map(({ priority, weights }, index): Candidate => {
      const named = CHECKS.map((name, at) => [name, weights[at] ?? 1] as const);
      return { node: `lb${index}`, priority, nopreempt: false, returnsLater: false, weights: new Map(named) };
    }),
  );
const wellOnEach = fc.array(fc.subarray([...CHECKS]), { minLength: 3, maxLength: 3 });

test("score differences equal priority differences for any combination of check results", () => {
  fc.assert(
    fc.property(candidates, wellOnEach, (machines, well) => {
      const { locations, checks } = elect(machines);
      const standing = machines.map((machine, index) => {
        const fine = new Set<string>(well[index]);
        const score = [...fine].reduce((sum, name) => sum + (checks.get(name) ?? 0), locations.get(machine.node) ?? 0);
        return score - inVrrp(machine, fine);
      });
      assert.equal(new Set(standing).size, 1, `${standing}`);
    }),
  );
});

test("detects checks whose failure cannot move the address", () => {
  const machine = (node: string, priority: number, weight: number, nopreempt = false): Candidate => {
    return { node, priority, nopreempt, returnsLater: false, weights: new Map([["a", weight]]) };
  };
  assert.deepEqual([...elect([machine("lb1", 100, -5), machine("lb2", 95, -5)]).idle], ["a"]);
  assert.deepEqual([...elect([machine("lb1", 100, -6), machine("lb2", 95, -6)]).idle], []);
  assert.deepEqual([...elect([machine("lb1", 100, -50, true), machine("lb2", 95, -50, true)]).idle], ["a"]);
  assert.deepEqual([...elect([machine("lb1", 100, 0), machine("lb2", 95, 0)]).idle], []);
});
