// Tags: full
/** The solver on its own: the objective, ties, large components, hard instances and explanations. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { at } from "../../../../../../src/core/model/collections.js";
import { solveAssuming } from "../../../../../../src/core/resources/scheduler/solve/alternatives.js";
import type { Problem } from "../../../../../../src/core/resources/scheduler/solve/problem.js";
import { solve } from "../../../../../../src/core/resources/scheduler/solve/solve.js";
import { bestCriteria, createScorer, isValid } from "./brute-force.js";
import {
  antiColocations,
  binPacking,
  groupsOnClones,
  nextProblem,
  onNode,
  ProblemBuilder,
  promoted,
  range,
  smallProblem,
  withStickiness,
} from "./problems.js";

const BAN = -Infinity;

/** The node of each variable, or `-` if it is stopped. */
function solveToString(problem: Problem<string>, budget?: number): string {
  return solve(problem, { budget })
    .placement.map((value) => value?.node ?? "-")
    .join("");
}

describe("the objective", () => {
  test("random problems are solved optimally, and solving again changes nothing", () => {
    for (const seed of range(500)) {
      const problem = smallProblem(seed);
      const { placement, exhausted } = solve(problem);
      assert.ok(isValid(problem, placement) && exhausted.length === 0, `seed ${seed}`);
      assert.deepEqual(createScorer(problem)(placement), bestCriteria(problem), `seed ${seed}`);
      assert.deepEqual(solve(nextProblem(problem, placement)).placement, placement, `seed ${seed}`);
      assert.ok(isValid(problem, solve(problem, { budget: 0 }).placement), `seed ${seed}`);
    }
  });

  test("a primary is not stopped for anti-colocated dependents, whatever their number and priority", () => {
    const problem = new ProblemBuilder(1);
    const primary = problem.primitive();
    problem.colocate(problem.group(2, {}, { priority: 9, current: onNode(0) }), primary, -Infinity);
    assert.equal(solveToString(problem), "0--");
  });

  test("only a higher priority displaces a running resource", () => {
    for (const [priority, expected] of [
      [0, "0--"],
      [1, "-00"],
    ] as const) {
      const problem = new ProblemBuilder(1);
      problem.primitive({}, { current: onNode(0) });
      problem.group(2, [100], { priority });
      problem.capacity([2], [2, 1, 1]);
      assert.equal(solveToString(problem), expected);
    }
  });

  test("a stopped promotable clone does not displace a running resource", () => {
    const problem = new ProblemBuilder(1);
    problem.primitive({}, { current: onNode(0) });
    problem.clone({ 0: 10 });
    problem.capacity([3], [2, 2]);
    assert.equal(solveToString(problem), "0-");
  });

  test("a further clone instance does not displace a running resource, whatever its score", () => {
    for (const cloneMax of [2, 3]) {
      const problem = new ProblemBuilder(3);
      problem.primitive([0, BAN, BAN], { current: onNode(0) });
      problem.clone(undefined, cloneMax, [100]);
      problem.variables[2] = { ...at(problem.variables, 2), current: onNode(1) };
      problem.capacity([1, 1, 0], [1, 1, 1, 1]);
      assert.equal(solveToString(problem), "0-1-");
    }
  });

  test("a stopped clone does not displace a running clone", () => {
    for (const cloneMax of [1, 2]) {
      const problem = new ProblemBuilder(2);
      problem.clone(undefined, cloneMax);
      problem.clone({ 0: 10 }, cloneMax, [100]);
      problem.variables[0] = { ...at(problem.variables, 0), current: onNode(0) };
      problem.capacity([1, 0], [1, 1, 1, 1]);
      assert.equal(solveToString(problem), "0---");
    }
  });

  test("a dependent without influence moves only a primary that is not running", () => {
    for (const [influence, current, expected] of [
      [true, onNode(0), "11"],
      [false, onNode(0), "0-"],
      [false, undefined, "11"],
    ] as const) {
      const problem = new ProblemBuilder(2);
      const primary = problem.primitive({}, { current });
      problem.colocate(problem.primitive([BAN]), primary, Infinity, { influence });
      assert.equal(solveToString(problem), expected);
    }
  });

  test("a colocation chain with influence=false follows its first resource", () => {
    const problem = new ProblemBuilder(2);
    let previous = problem.primitive([0, 1], { current: onNode(0) });
    for (const _ of range(5)) {
      const member = problem.primitive([100], { current: onNode(0) });
      problem.colocate(member, previous, Infinity, { influence: false });
      previous = member;
    }
    assert.equal(solveToString(problem), "111111");
  });

  test("an anchored resource moves with its dependent, but does not make room", () => {
    const problem = new ProblemBuilder(2);
    const anchored = problem.primitive({}, { current: onNode(0), anchored: true });
    problem.primitive([0, BAN]);
    problem.capacity([1, 1], [1, 1]);
    assert.equal(solveToString(problem), "0-");
    problem.colocate(problem.primitive([BAN]), anchored);
    assert.equal(solveToString(problem), "101");
  });
});

describe("ties", () => {
  for (const [strategy, expected] of [
    ["utilization", "0101"],
    ["balanced", "1110"],
    ["minimal", "0001"],
  ] as const) {
    test(`placement-strategy=${strategy}`, () => {
      const problem = new ProblemBuilder(2, strategy);
      for (const _ of range(4)) problem.primitive();
      problem.capacity([3, 6], [1, 1, 1, 1]);
      assert.equal(solveToString(problem), expected);
    });
  }

  test("node load decides where a resource starts, but does not move a running one", () => {
    const problem = new ProblemBuilder(2);
    for (const current of [undefined, onNode(0), onNode(0), onNode(0)]) problem.primitive({}, { current });
    assert.equal(solveToString(problem), "1000");
  });
});

describe("large components", () => {
  const problem = withStickiness(groupsOnClones(1, 8, 100), 100);
  const { placement } = solve(problem);

  test("a settled cluster is proven optimal in a few steps per candidate", () => {
    const settled = solve(nextProblem(problem, placement));
    assert.deepEqual([settled.placement, settled.exhausted], [placement, []]);
    assert.ok(settled.steps < 20 * problem.variables.length * problem.nodeCount, `${settled.steps} steps`);
  });

  test("everything is recovered from the loss of the promoted node, even without a budget", () => {
    const degraded = nextProblem(problem, placement, placement.find((value) => value?.promoted)?.node);
    for (const budget of [undefined, 0]) {
      const recovered = solve(degraded, { budget }).placement;
      assert.ok(isValid(degraded, recovered));
      assert.deepEqual(
        recovered.map(Boolean),
        degraded.variables.map(({ candidates }) => candidates.length > 0),
      );
    }
  });

  test("a promotion goes where all its dependents can run, even without a budget", () => {
    const sharedPrimary = new ProblemBuilder(4);
    const database = sharedPrimary.clone([30, 20, 10, 0]);
    for (const index of range(30))
      sharedPrimary.colocate(sharedPrimary.primitive({ [index % 3]: BAN }), promoted(database));
    assert.equal(solveToString(sharedPrimary, 0), `0123${"3".repeat(30)}`);
  });

  test("a long chain neither overflows the stack nor takes quadratic work", () => {
    const chain = new ProblemBuilder(2);
    chain.group(10_000, [0, 1]);
    const solution = solve(chain);
    assert.ok(solution.placement.every((value) => value?.node === 1));
    assert.ok(solution.steps < 200 * 10_000, `${solution.steps} steps`);
  });
});

describe("hard instances", () => {
  const instances = { "bin packing": binPacking(1, 5, 40, 1), "dense anti-colocation": antiColocations(1, 4, 40, 0.3) };
  for (const [name, instance] of Object.entries(instances)) {
    test(`${name}: after a node loss the placement is valid and stable, and nothing else fits`, () => {
      const options = { budget: 20_000 };
      const problem = withStickiness(instance, 30);
      const degraded = nextProblem(problem, solve(problem, options).placement, 0);
      const { placement, exhausted } = solve(degraded, options);
      assert.ok(exhausted.length > 0 && isValid(degraded, placement));
      assert.deepEqual(solve(nextProblem(problem, placement, 0), options).placement, placement);
      for (const [index, { candidates }] of degraded.variables.entries()) {
        assert.ok(placement[index] || candidates.every((value) => !isValid(degraded, placement.with(index, value))));
      }
    });
  }

  test("priorities are respected even without a budget", () => {
    const problem = withStickiness(binPacking(2, 4, 60, 1), 100);
    const { placement } = solve(nextProblem(problem, solve(problem, { budget: 0 }).placement, 0), { budget: 0 });
    assert.ok(problem.variables.every(({ priority }, index) => priority < 2 || placement[index]));
  });
});

describe("assumptions", () => {
  const problem = new ProblemBuilder(3);
  const a = problem.primitive([10]);
  const b = problem.primitive([0, 0, BAN]);
  const c = problem.primitive();
  const d = problem.primitive();
  problem.colocate(b, a);
  problem.colocate(c, b);
  problem.colocate(c, d);
  problem.colocate(c, a, -Infinity);

  test("contradictory relations stop only their dependent, and the conflict lists exactly those relations", () => {
    assert.equal(solveToString(problem).replace(/\d/g, "+"), "++-+");
    const relations = ["2 with 1", "2 avoids 0", "1 with 0"].map((name) =>
      problem.relations.find(({ source }) => source === name),
    );
    assert.deepEqual(solveAssuming(problem, c), { kind: "conflict", relations });
  });

  test("assuming a banned node gives a conflict that lists no relations", () => {
    assert.deepEqual(solveAssuming(problem, { ...b, node: 2 }), { kind: "conflict", relations: [] });
  });

  test("a possible alternative shows what else would move", () => {
    const alternative = solveAssuming(problem, { ...b, node: 1 });
    assert.deepEqual(alternative.kind === "possible" && alternative.placement.slice(0, 2), [onNode(1), onNode(1)]);
  });
});
