/** Builds placement problems for tests: handwritten ones, small random ones, and large or hard ones. */

import { Random } from "../../../../../../sim/random.js";
import type {
  Colocation,
  Placement,
  Problem,
  Relation,
  Selector,
  Variable,
} from "../../../../../../src/core/resources/scheduler/solve/problem.js";

export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
export const onNode = (node: number, promoted = false) => ({ node, promoted });
export const promoted = (selector: Selector): Selector => ({ ...selector, role: "promoted" });

/** The score on each node. The default is 0, and -Infinity is a ban. */
type Scores = Readonly<Record<number, number>>;

export class ProblemBuilder implements Problem<string> {
  readonly variables: Variable[] = [];
  readonly relations: Relation<string>[] = [];

  constructor(
    readonly nodeCount: number,
    readonly strategy: Problem<string>["strategy"] = "default",
  ) {}

  primitive(scores: Scores = {}, overrides: Partial<Variable> = {}): Selector {
    const candidates = range(this.nodeCount).map((node) => ({ ...onNode(node), score: scores[node] ?? 0 }));
    const index = this.variables.length;
    const variable = { resource: index, candidates, priority: 0, current: undefined, fixed: false, ...overrides };
    this.variables.push({ ...variable, candidates: variable.candidates.filter(({ score }) => score > -Infinity) });
    return { variables: [index] };
  }

  /** Returns the first member. */
  group(size: number, scores: Scores = {}, overrides: Partial<Variable> = {}): Selector {
    const first = this.primitive(scores, overrides);
    range(size - 1).reduce((previous) => {
      const member = this.primitive({}, overrides);
      this.colocate(member, previous);
      this.require(member, previous);
      return member;
    }, first);
    return first;
  }

  /** An anonymous clone, which is promotable if it has promotion scores. */
  clone(promotion?: Scores, total = this.nodeCount, scores: Scores = {}): Selector {
    const resource = this.variables.length;
    const variables = range(this.nodeCount).flatMap((node) => {
      const score = scores[node] ?? 0;
      const candidates = [{ ...onNode(node), score }];
      if (promotion) candidates.push({ ...onNode(node, true), score: score + (promotion[node] ?? 0) });
      return this.primitive({}, { resource, candidates }).variables;
    });
    this.relations.push({ kind: "limit", members: { variables }, total, source: "clone-max" });
    this.relations.push({ kind: "limit", members: promoted({ variables }), total: 1, source: "promoted-max" });
    return { variables };
  }

  colocate(
    dependent: Selector,
    primary: Selector,
    score = Infinity,
    overrides: Partial<Colocation<string>> = {},
  ): void {
    const source = `${dependent.variables[0]} ${score > 0 ? "with" : "avoids"} ${primary.variables[0]}`;
    this.relations.push({ kind: "colocation", dependent, primary, score, influence: true, source, ...overrides });
  }

  require(dependent: Selector, primary: Selector, minimum = 1): void {
    this.relations.push({ kind: "requirement", dependent, primary, minimum, source: "order" });
  }

  capacity(available: readonly number[], demands: readonly number[]): void {
    this.relations.push({ kind: "capacity", available, demands: new Map(demands.entries()), source: "capacity" });
  }
}

export function withStickiness<S>(problem: Problem<S>, stickiness: number): Problem<S> {
  return { ...problem, variables: problem.variables.map((variable) => ({ ...variable, stickiness })) };
}

/** The problem after a placement has been applied and, optionally, a node has been lost. Its scores omit stickiness. */
export function nextProblem<S>(problem: Problem<S>, placement: Placement, lost?: number): Problem<S> {
  const variables = problem.variables.map((variable, index) => {
    const current = placement[index];
    const candidates = variable.candidates
      .filter(({ node }) => node !== lost)
      .map((c) => (c.node === current?.node ? { ...c, score: c.score + (variable.stickiness ?? 0) } : c));
    return { ...variable, current, candidates };
  });
  return { ...problem, variables };
}

/** Small enough for brute force, with every kind of relation, cycles, and an arbitrary current placement. */
export function smallProblem(seed: number): Problem<string> {
  const random = new Random(seed, "small problem");
  const pick = <T>(...items: T[]) => items[random.integer(items.length)] as T;
  const problem = new ProblemBuilder(pick(2, 3, 3), pick("default", "balanced", "minimal"));
  const nodes = range(problem.nodeCount);
  const scores = () => nodes.map(() => pick(0, 0, 0, 10, 50, -20, 1_000_000, -Infinity));
  const uniqueClone = () => {
    const resource = problem.variables.length;
    const candidates = scores().flatMap((score, node) => [
      { ...onNode(node), score },
      { ...onNode(node, true), score: score + pick(0, 5, -Infinity) },
    ]);
    const members = { variables: range(2).flatMap(() => problem.primitive({}, { resource, candidates }).variables) };
    problem.relations.push({ kind: "limit", members, perNode: pick(1, 2), source: "" });
    problem.relations.push({ kind: "limit", members: promoted(members), total: pick(1, 2), perNode: 1, source: "" });
    return members;
  };
  const resources: Selector[] = [];
  for (const size = pick(3, 4, 5, 6); problem.variables.length < size;) {
    if (random.chance(0.7)) resources.push(problem.primitive(scores(), { priority: pick(0, 0, 0, 1, -1) }));
    else
      resources.push(
        random.chance(0.3) ? uniqueClone() : problem.clone(pick(undefined, scores()), pick(1, 2, 3), scores()),
      );
  }
  const randomSelector = (): Selector => {
    const { variables } = pick(...resources);
    if (variables.length === 1 || random.chance(0.15)) return { variables: [pick(...variables)] };
    return { variables, role: pick(undefined, "promoted", "unpromoted") };
  };
  for (const _ of range(random.integer(7))) {
    const classes = random.chance(0.15) ? nodes.map(() => pick(0, 1)) : undefined;
    if (random.chance(0.15)) problem.require(randomSelector(), randomSelector(), pick(1, 1, 2));
    else problem.colocate(randomSelector(), randomSelector(), pick(Infinity, -Infinity, 30, -30), { classes });
  }
  if (random.chance(0.3))
    problem.capacity(
      nodes.map(() => random.integer(6)),
      problem.variables.map(() => random.integer(4)),
    );
  // The brute-force solver does not model that a mandatory colocation can move an anchored resource.
  const mayAnchor = !problem.relations.some((relation) => "score" in relation && relation.score === Infinity);
  const variables = problem.variables.map((variable) => {
    const current = pick(undefined, ...variable.candidates.map((c) => onNode(c.node, c.promoted)));
    return { ...variable, current, fixed: random.chance(0.07), anchored: mayAnchor && random.chance(0.15) };
  });
  return { ...problem, variables };
}

/** Groups of four that all depend on a few clones, with some constraints between them. Everything can run. */
export function groupsOnClones(seed: number, nodeCount: number, groupCount: number): ProblemBuilder {
  const random = new Random(seed, "groups on clones");
  const problem = new ProblemBuilder(nodeCount);
  const storage = problem.clone();
  const database = problem.clone(range(nodeCount).map(() => random.integer(10)));
  problem.colocate(database, storage);
  const groups: Selector[] = [];
  for (const _ of range(groupCount)) {
    const group = problem.group(4, { [random.integer(nodeCount)]: 50 });
    const other = groups[random.integer(groups.length)];
    problem.colocate(group, storage);
    problem.require(group, promoted(database));
    if (random.chance(0.2)) problem.colocate(group, promoted(database));
    else if (other && random.chance(0.5)) problem.colocate(group, other, [-Infinity, 80, -80][random.integer(3)]);
    groups.push(group);
  }
  return problem;
}

/** Resources of three priorities whose total demand is `load` times the capacity of the cluster. */
export function binPacking(seed: number, nodeCount: number, count: number, load: number): ProblemBuilder {
  const random = new Random(seed, "bin packing");
  const problem = new ProblemBuilder(nodeCount, "balanced");
  for (const _ of range(count)) problem.primitive({ [random.integer(nodeCount)]: 50 }, { priority: random.integer(3) });
  const demands = range(count).map(() => 5 + random.integer(30));
  const available = Math.ceil(demands.reduce((a, b) => a + b) / nodeCount / load);
  problem.capacity(
    range(nodeCount).map(() => available),
    demands,
  );
  return problem;
}

/** Graph coloring: each pair of resources must be apart with the probability `density`. */
export function antiColocations(seed: number, nodeCount: number, count: number, density: number): ProblemBuilder {
  const random = new Random(seed, "anti-colocations");
  const problem = new ProblemBuilder(nodeCount);
  for (const index of range(count)) {
    const resource = problem.primitive({ [random.integer(nodeCount)]: 50 });
    for (const other of range(index))
      if (random.chance(density)) problem.colocate(resource, { variables: [other] }, -Infinity);
  }
  return problem;
}
