/**
 * The problem as a constraint network. Every relation becomes constraints of one form: count some variables per
 * class of nodes, and test the options of the constraint's subjects against the count of their class.
 */
import { at } from "../../../model/collections.js";
import { buildObjective, type Objective } from "./objective.js";
import {
  type Colocation,
  type Limit,
  MANDATORY_SCORE,
  type NodeAndRole,
  type Problem,
  type Relation,
  type Selector,
  type Variable,
} from "./problem.js";

/** A value that a variable can take. */
export interface DomainOption extends NodeAndRole {
  readonly utility: bigint;
}

export const STOPPED: DomainOption = { node: -1, promoted: false, utility: 0n };

/** A variable with its place in the network. */
export interface Vertex {
  readonly index: number;
  readonly variable: Variable;
  /** Includes inherited priority. */
  readonly priority: number;
  /** Ends with STOPPED, unless the variable is fixed. */
  readonly options: readonly DomainOption[];
  /** The mandatory constraints of which it is a subject. */
  readonly mandatory: Constraint[];
  /** The advisory constraints of which it is a subject. */
  readonly advisory: Constraint[];
  readonly countedBy: Constraint[];
}

export interface Constraint {
  /**
   * - `need`: the count must be at least `minimum`.
   * - `avoid`: the count must be zero.
   * - `quota`: the count, which includes the subject, must not exceed `maximum`.
   * - `prefer`: the subject earns `reward`, which may be negative, if the count is not zero.
   */
  readonly kind: "need" | "avoid" | "quota" | "prefer";
  readonly relation: Relation<unknown>;
  readonly subjects: readonly Vertex[];
  readonly subjectRole: Selector["role"];
  readonly counted: readonly Vertex[];
  readonly countedRole: Selector["role"];
  /** The class of each node. */
  readonly classes: readonly number[];
  /** The index of the counter of class 0 among all counters of the network. */
  readonly offset: number;
  readonly minimum: number;
  /** By class. */
  readonly maximum: readonly number[];
  /** How much each variable counts. Default: 1. */
  readonly weights: ReadonlyMap<number, number> | undefined;
  readonly maxWeight: number;
  readonly reward: bigint;
  /** Whether a higher count is better for the subjects. */
  readonly attracts: boolean;
  /** The counted variable, if this is a colocation by node with a single variable and without roles. */
  readonly partner: Vertex | undefined;
}

export interface Network {
  readonly problem: Problem<unknown>;
  readonly vertices: readonly Vertex[];
  readonly constraints: readonly Constraint[];
  readonly capacities: readonly Constraint[];
  readonly counterCount: number;
}

/** Returns whether an option is active, and in `role` if one is given. */
export function matches(option: NodeAndRole, role: Selector["role"]): boolean {
  return option.node >= 0 && (role === undefined || option.promoted === (role === "promoted"));
}

export function sameValue(a: NodeAndRole | undefined, b: NodeAndRole | undefined): boolean {
  return a?.node === b?.node && a?.promoted === b?.promoted;
}

export function buildNetwork(problem: Problem<unknown>): Network {
  const builder = new NetworkBuilder(problem);
  for (const relation of problem.relations) builder.addRelation(relation);
  const { vertices, constraints, counterCount } = builder;
  const capacities = constraints.filter(({ relation }) => relation.kind === "capacity");
  return { problem, vertices, constraints, capacities, counterCount };
}

function buildVertex(variable: Variable, index: number, objective: Objective): Vertex {
  const { fixed, current, candidates } = variable;
  const option = ({ node, promoted }: NodeAndRole, utility: bigint): DomainOption => ({ node, promoted, utility });
  const options = fixed ? [] : candidates.map((candidate) => option(candidate, objective.utility(index, candidate)));
  options.push(fixed && current ? option(current, 0n) : STOPPED);
  return { index, variable, priority: objective.priority(index), options, mandatory: [], advisory: [], countedBy: [] };
}

type ConstraintDetails = Partial<
  Pick<Constraint, "classes" | "minimum" | "maximum" | "weights" | "maxWeight" | "reward">
>;

class NetworkBuilder {
  readonly vertices: readonly Vertex[];
  readonly constraints: Constraint[] = [];
  counterCount = 0;
  private readonly objective: Objective;
  private readonly classPerNode: readonly number[];
  private readonly oneClass: readonly number[];

  constructor(problem: Problem<unknown>) {
    this.objective = buildObjective(problem);
    this.vertices = problem.variables.map((variable, index) => buildVertex(variable, index, this.objective));
    this.classPerNode = Array.from({ length: problem.nodeCount }, (_, node) => node);
    this.oneClass = this.classPerNode.map(() => 0);
  }

  addRelation(relation: Relation<unknown>): void {
    if (relation.kind === "colocation") this.addColocation(relation);
    else if (relation.kind === "limit") this.addLimit(relation);
    else if (relation.kind === "requirement") {
      const { dependent, primary, minimum } = relation;
      this.add("need", relation, this.select(dependent, "free"), primary, { classes: this.oneClass, minimum });
    } else {
      const { demands: weights, available: maximum } = relation;
      const members = { variables: [...weights.keys()].filter((index) => (weights.get(index) ?? 0) > 0) };
      const maxWeight = [...weights.values()].reduce((a, b) => Math.max(a, b), 0);
      this.add("quota", relation, this.select(members, "free"), members, { maximum, weights, maxWeight });
    }
  }

  private addColocation(relation: Colocation<unknown>): void {
    const { dependent, primary, classes } = relation;
    const score = Math.max(-MANDATORY_SCORE, Math.min(MANDATORY_SCORE, relation.score));
    if (score === 0) return;
    const mandatory = Math.abs(score) === MANDATORY_SCORE;
    const reward = BigInt(score) * this.objective.point;
    this.add("prefer", relation, mandatory ? this.select(dependent, "fixed") : dependent, primary, { classes, reward });
    if (!mandatory) return;
    const free = this.select(dependent, "free");
    this.add(score > 0 ? "need" : "avoid", relation, free, primary, { classes });
    // With the mirror image, whichever side is placed first keeps the other one away.
    if (score < 0) this.add("avoid", relation, this.select(primary, "free"), free, { classes });
  }

  /**
   * Adds the constraints of a limit, except those that cannot be exceeded. That makes the instances of most clones
   * independent of each other.
   */
  private addLimit(relation: Limit<unknown>): void {
    const { members, total = Infinity, perNode = Infinity } = relation;
    const onNode = this.oneClass.slice();
    let anywhere = 0;
    for (const index of members.variables) {
      const options = at(this.vertices, index).options.filter((option) => matches(option, members.role));
      if (options.length > 0) anywhere++;
      if (perNode === Infinity) continue;
      for (const node of new Set(options.map((option) => option.node))) onNode[node] = at(onNode, node) + 1;
    }
    const add = (details: ConstraintDetails) =>
      this.add("quota", relation, this.select(members, "free"), members, details);
    if (anywhere > total) add({ classes: this.oneClass, maximum: [total] });
    if (onNode.some((count) => count > perNode)) add({ maximum: onNode.map(() => perNode) });
  }

  private select({ variables, role }: Selector, group: "fixed" | "free"): Selector {
    const fixed = group === "fixed";
    return { variables: variables.filter((index) => at(this.vertices, index).variable.fixed === fixed), role };
  }

  private add(
    kind: Constraint["kind"],
    relation: Relation<unknown>,
    subjects: Selector,
    counted: Selector,
    { classes, minimum = 1, maximum = [], weights, maxWeight = 1, reward = 0n }: ConstraintDetails,
  ): void {
    // A capacity that nothing uses still breaks ties.
    if (subjects.variables.length === 0 && relation.kind !== "capacity") return;
    const hasSinglePartner =
      kind !== "quota" && !classes && !subjects.role && !counted.role && counted.variables.length === 1;
    const constraint: Constraint = {
      kind,
      relation,
      subjects: subjects.variables.map((index) => at(this.vertices, index)),
      subjectRole: subjects.role,
      counted: counted.variables.map((index) => at(this.vertices, index)),
      countedRole: counted.role,
      classes: classes ?? this.classPerNode,
      offset: this.counterCount,
      minimum,
      maximum,
      weights,
      maxWeight,
      reward,
      attracts: kind === "need" || reward > 0n,
      partner: hasSinglePartner ? at(this.vertices, at(counted.variables, 0)) : undefined,
    };
    this.counterCount += classes === this.oneClass ? 1 : this.classPerNode.length + 1;
    this.constraints.push(constraint);
    for (const vertex of constraint.subjects) (kind === "prefer" ? vertex.advisory : vertex.mandatory).push(constraint);
    for (const vertex of constraint.counted) vertex.countedBy.push(constraint);
  }
}
