/**
 * The placement problem and its solution. Nodes and variables are referred to by array index. `TSource` is the type
 * of a relation's source, which the solver only hands back.
 *
 * A placement gives each variable one of its candidates, or stops it. It is valid if every mandatory relation holds.
 * Stopping all variables that are not fixed is always valid, so every problem has a solution.
 *
 * Valid placements are compared by these criteria, in order:
 *
 * 1. What runs. Every active variable counts once, and once more if it is promoted. The counts are compared tier by
 *    tier. Tiers are ordered by:
 *    a. priority, highest first. The primary of a mandatory relation has at least the priority of its dependents;
 *    b. depth, lowest first. A dependent is at least as deep as what it needs, and deeper than what it must avoid.
 *       Resources that depend on each other in a cycle have the same depth;
 *    c. state (Quorate rule). A variable is running if its current node is among its candidates. The order is:
 *       - anchored variables that stay on their node;
 *       - running variables that are not interchangeable;
 *       - interchangeable variables of a clone that has a running one, and promotions in a clone that has a running
 *         promoted one. The variables of a clone are interchangeable if a total limit keeps some of them stopped, or
 *         if they are the dependent of a mandatory colocation;
 *       - all other variables and promotions.
 * 2. The sum of the scores of the chosen candidates and of the advisory colocations. The sum does not saturate.
 * 3. The number of variables that keep their current node, plus the number that also keep their role.
 *
 * Remaining ties are broken greedily by `Problem.strategy`, so load alone never moves a resource.
 */

/** Where and in which role an instance is active. */
export interface NodeAndRole {
  readonly node: number;
  readonly promoted: boolean;
}

export interface Candidate extends NodeAndRole {
  /**
   * The whole score of this value, including stickiness and, if promoted, the promotion score. A finite integer:
   * INFINITY is 1,000,000. A negative score does not forbid the value; a ban is expressed by omitting the candidate.
   */
  readonly score: number;
}

/** One instance to place. Variables are listed in configuration order, which breaks ties. */
export interface Variable {
  /** Any key that the instances of one cloned primitive share and no other variable has. They share their tiers. */
  readonly resource: number | string;
  /** At most one per node and role. */
  readonly candidates: readonly Candidate[];
  readonly priority: number;
  /** Where the instance is active now. It need not be a candidate. */
  readonly current: NodeAndRole | undefined;
  /**
   * The variable keeps `current` (or stays stopped) whatever its candidates are. It acts as a primary and uses up
   * limits and capacity, but never violates a relation: its requirements are ignored, and its mandatory colocations
   * count as advisory ones with a score of 1,000,000 or -1,000,000.
   */
  readonly fixed: boolean;
  /**
   * Infinite stickiness: it leaves its node only for an earlier priority or depth, never for a score. Ignored if a
   * variable that must share its node can only run elsewhere (see solve.ts).
   */
  readonly anchored?: boolean;
  /**
   * The score for staying on a node. The candidates on the current node already include it. The solver only uses it
   * to predict the next problem when the budget has run out. Default: 0.
   */
  readonly stickiness?: number;
}

/** Matches those of `variables` that are active, and in `role` if one is given. No variable is listed twice. */
export interface Selector {
  readonly variables: readonly number[];
  readonly role?: "promoted" | "unpromoted" | undefined;
}

/** A matching dependent is "with" the primary if some matching primary is on a node of the same class. */
export interface Colocation<TSource> {
  readonly kind: "colocation";
  readonly dependent: Selector;
  /**
   * The dependents, and the variables that other relations tie to them. The solver ignores it. Later stages need it,
   * because a blocked action can break such a tie. Default: `dependent`.
   */
  readonly bound?: Selector;
  readonly primary: Selector;
  /**
   * `Infinity` (or 1,000,000): every matching dependent must be with the primary. `-Infinity` (or -1,000,000): none
   * may be. Any integer in between is advisory, and is added once for each matching dependent that is with it.
   */
  readonly score: number;
  /** The class of each node, from 0 to `nodeCount`, for colocation by node attribute. Default: the node itself. */
  readonly classes?: readonly number[] | undefined;
  /**
   * If false and the primary is running, the primary is first placed without this colocation and then held there.
   * The solver checks whether it is running.
   */
  readonly influence: boolean;
  readonly source: TSource;
}

/** A dependent may match only if at least `minimum` primaries match, on any nodes. */
export interface Requirement<TSource> {
  readonly kind: "requirement";
  readonly dependent: Selector;
  readonly primary: Selector;
  readonly minimum: number;
  readonly source: TSource;
}

/**
 * At most `total` members match, and at most `perNode` on one node. If fixed members exceed that, no other may match.
 * Give each primitive of a cloned group its own limits, even if they are implied: the search uses them as bounds.
 */
export interface Limit<TSource> {
  readonly kind: "limit";
  readonly members: Selector;
  readonly total?: number | undefined;
  readonly perNode?: number | undefined;
  readonly source: TSource;
}

/** One utilization attribute. A variable with a demand may be active only on a node whose capacity is not exceeded. */
export interface Capacity<TSource> {
  readonly kind: "capacity";
  /** The capacity of each node. */
  readonly available: readonly number[];
  /** The demand by variable. Demands that are not positive are ignored. */
  readonly demands: ReadonlyMap<number, number>;
  readonly source: TSource;
}

export type Relation<TSource> = Colocation<TSource> | Requirement<TSource> | Limit<TSource> | Capacity<TSource>;

export interface Problem<TSource> {
  /** Nodes are numbered in configuration order, which breaks ties. */
  readonly nodeCount: number;
  readonly variables: readonly Variable[];
  readonly relations: readonly Relation<TSource>[];
  /** Only breaks ties (Pacemaker Explained, "Placement Strategy"). Capacity relations apply whenever present. */
  readonly strategy: "default" | "utilization" | "balanced" | "minimal";
}

/** The value of each variable; undefined means stopped. */
export type Placement = readonly (NodeAndRole | undefined)[];

export interface Solution {
  /** Always valid. */
  readonly placement: Placement;
  /** The variables for which the step budget ran out. If there are none, the placement is optimal. */
  readonly exhausted: readonly number[];
  /** The work done, in the unit of the budget. */
  readonly steps: number;
}

/** A question for explanations: what if one of these variables had to match, on `node` if one is given? */
export interface Assumption extends Selector {
  readonly node?: number | undefined;
}

export type Alternative<TSource> =
  /**
   * The best placement under the assumption. Compare it with the solution to see which instances and scores it loses.
   */
  | { readonly kind: "possible"; readonly placement: Placement }
  /** These relations rule it out, and no proper subset does. Empty if no candidate fits the assumption. */
  | { readonly kind: "conflict"; readonly relations: readonly Relation<TSource>[] }
  /** The step budget ran out before either was found. */
  | { readonly kind: "unknown" };

/** The score from which a colocation is mandatory (Pacemaker Explained, "Mandatory Placement"). */
export const MANDATORY_SCORE = 1_000_000;
