/**
 * Encodes the lexicographic objective of problem.ts as one integer, the utility. Each criterion gets a weight that is
 * larger than everything that the later criteria can add up to.
 */
import { at } from "../../../model/collections.js";
import { strongComponents } from "./graphs.js";
import { type Candidate, MANDATORY_SCORE, type Problem, type Selector, type Variable } from "./problem.js";

export interface Objective {
  /** Returns the utility of a candidate. Being stopped has a utility of zero. */
  utility(variable: number, candidate: Candidate): bigint;
  /** The utility of one point of score. */
  readonly point: bigint;
  /** Returns the priority of a variable, including what it inherits from its dependents. */
  priority(variable: number): number;
}

/** Having a resource active, or having it promoted. */
interface Goal {
  priority: number;
  depth: number;
  /** The weight of the last tier of this priority and depth. */
  weight: bigint;
  /** Whether a running instance meets the goal now. */
  met: boolean;
  readonly needs: Goal[];
  readonly avoids: Goal[];
}

interface ResourceGoals {
  instances: number;
  readonly active: Goal;
  promoted?: Goal;
}

/** Returns whether the instance is active on a node where it may stay. */
export function isRunning({ current, candidates }: Variable): boolean {
  return current !== undefined && candidates.some(({ node }) => node === current.node);
}

export function buildObjective(problem: Problem<unknown>): Objective {
  const { variables } = problem;
  const resources = resourcesByVariable(variables);
  const goals = [...new Set(resources)].flatMap(({ active, promoted }) => (promoted ? [active, promoted] : [active]));
  linkGoals(problem, resources);
  inheritTiers(goals);
  // A variable adds at most two to any count.
  const radix = BigInt(2 * variables.length + 1);
  assignWeights(goals, radix * BigInt(2 * scoreRange(problem) + 1), radix ** 4n);
  const interchangeable = interchangeableResources(problem, resources);
  const sharedWeight = ({ weight, met }: Goal) => (met ? weight * radix : weight);
  const activeWeights = resources.map((resource, index) => {
    if (interchangeable.has(resource)) return sharedWeight(resource.active);
    return resource.active.weight * (isRunning(at(variables, index)) ? radix * radix : 1n);
  });
  return {
    point: radix,
    priority: (index) => at(resources, index).active.priority,
    utility(index, { node, promoted, score }) {
      const { current, anchored } = at(variables, index);
      const resource = at(resources, index);
      let utility = at(activeWeights, index);
      if (score !== 0) utility += BigInt(score) * radix;
      if (promoted && resource.promoted) utility += sharedWeight(resource.promoted);
      if (current?.node !== node) return utility;
      if (anchored) utility += resource.active.weight * radix ** 3n;
      return utility + (current.promoted === promoted ? 2n : 1n);
    },
  };
}

/** Returns the resource of each variable. */
function resourcesByVariable(variables: readonly Variable[]): ResourceGoals[] {
  const byKey = new Map<Variable["resource"], ResourceGoals>();
  const goal = (priority: number, needs: Goal[]): Goal => ({
    priority,
    depth: 0,
    weight: 0n,
    met: false,
    needs,
    avoids: [],
  });
  return variables.map((variable) => {
    const { resource: key, priority, candidates, current } = variable;
    const resource = byKey.get(key) ?? { instances: 0, active: goal(priority, []) };
    byKey.set(key, resource);
    resource.instances++;
    if (candidates.some(({ promoted }) => promoted)) resource.promoted ??= goal(priority, [resource.active]);
    if (isRunning(variable)) {
      resource.active.met = true;
      if (resource.promoted && current?.promoted) resource.promoted.met = true;
    }
    return resource;
  });
}

/**
 * Returns the clones in which one instance may have to stop so that another can start. That is a move, so both
 * instances must have the same weight, or no score could ever cause it.
 */
function interchangeableResources(
  { relations }: Problem<unknown>,
  resources: readonly ResourceGoals[],
): Set<ResourceGoals> {
  const restricted = relations.flatMap((relation) => {
    if (relation.kind === "colocation")
      return Math.abs(relation.score) >= MANDATORY_SCORE ? relation.dependent.variables : [];
    if (relation.kind !== "limit" || relation.members.role) return [];
    return (relation.total ?? Infinity) < relation.members.variables.length ? relation.members.variables : [];
  });
  return new Set(restricted.map((index) => at(resources, index)).filter(({ instances }) => instances > 1));
}

function linkGoals({ relations }: Problem<unknown>, resources: readonly ResourceGoals[]): void {
  const goalsOf = ({ variables, role }: Selector) => {
    const goals: Goal[] = [];
    for (const index of variables) {
      const goal = at(resources, index)[role === "promoted" ? "promoted" : "active"];
      if (goal && goal !== goals.at(-1)) goals.push(goal);
    }
    return goals;
  };
  for (const relation of relations) {
    if (relation.kind !== "colocation" && relation.kind !== "requirement") continue;
    const score = relation.kind === "colocation" ? relation.score : MANDATORY_SCORE;
    if (Math.abs(score) < MANDATORY_SCORE) continue;
    const { dependent, primary } = relation;
    for (const goal of goalsOf(dependent)) {
      (score > 0 ? goal.needs : goal.avoids).push(...goalsOf(primary));
      // Needing an unpromoted instance must not prevent its promotion.
      if (score > 0 && primary.role === "unpromoted") goal.avoids.push(...goalsOf({ ...primary, role: "promoted" }));
    }
  }
}

/**
 * Passes depth on to dependents and priority on to primaries, so that a primary is never stopped for the sake of its
 * dependent (Pacemaker Explained, "Mandatory Placement").
 */
function inheritTiers(goals: readonly Goal[]): void {
  const primariesOf = (goal: Goal) => (goal.avoids.length > 0 ? goal.needs.concat(goal.avoids) : goal.needs);
  const cycles = strongComponents(goals, primariesOf);
  for (const cycle of cycles) {
    let depth = 0;
    // Edges within the cycle must not add depth.
    for (const goal of cycle) goal.depth = -1;
    for (const goal of cycle) {
      for (const primary of goal.needs) depth = Math.max(depth, primary.depth);
      for (const primary of goal.avoids) depth = Math.max(depth, primary.depth + 1);
    }
    for (const goal of cycle) goal.depth = depth;
  }
  for (const cycle of cycles.reverse()) {
    const priority = cycle.reduce((highest, goal) => Math.max(highest, goal.priority), -Infinity);
    for (const goal of cycle)
      for (const primary of primariesOf(goal)) primary.priority = Math.max(primary.priority, priority);
  }
}

function assignWeights(goals: readonly Goal[], lowest: bigint, factor: bigint): void {
  const lastFirst = (a: Goal, b: Goal) => a.priority - b.priority || b.depth - a.depth;
  let previous: Goal | undefined;
  for (const goal of goals.toSorted(lastFirst)) {
    goal.weight = previous?.weight ?? lowest;
    if (previous && lastFirst(previous, goal) !== 0) goal.weight *= factor;
    previous = goal;
  }
}

/** Returns an upper bound on the absolute value of the total score. */
function scoreRange({ variables, relations }: Problem<unknown>): number {
  let range = 0;
  for (const { candidates } of variables) range += candidates.reduce((max, c) => Math.max(max, Math.abs(c.score)), 0);
  for (const relation of relations)
    if (relation.kind === "colocation") range += MANDATORY_SCORE * relation.dependent.variables.length;
  return range;
}
