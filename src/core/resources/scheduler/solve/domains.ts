/**
 * The solver's working state: the options that each variable still has, and the counters of the constraints.
 *
 * A variable is decided when one option is left. Counters are optimistic: a constraint that attracts counts every
 * remaining option, and any other counts only decided variables. So they are exact once all variables are decided.
 */
import { at } from "../../../model/collections.js";
import { type Constraint, type DomainOption, matches, type Network, STOPPED, type Vertex } from "./network.js";

export type Domain = readonly DomainOption[];

/** Counts the work done. One step is roughly the evaluation of one option. */
export interface StepCounter {
  steps: number;
}

export class Domains {
  /** The number of decided, active variables on each node. */
  readonly load: number[];
  /** The number of those that are promoted. */
  readonly promotions: number[];
  /** Called for each constraint whose result for its subjects may have changed. */
  onAffected: ((constraint: Constraint) => void) | undefined;
  private readonly domains: Domain[];
  private readonly counters: Float64Array;

  constructor(
    readonly network: Network,
    readonly meter: StepCounter,
    initial: (vertex: Vertex) => Domain,
  ) {
    this.load = new Array<number>(network.problem.nodeCount).fill(0);
    this.promotions = [...this.load];
    this.counters = new Float64Array(network.counterCount);
    this.domains = network.vertices.map(initial);
    for (const vertex of network.vertices) this.tally(vertex, this.of(vertex), 1);
  }

  of(vertex: Vertex): Domain {
    return this.domains[vertex.index] as Domain;
  }

  /** Returns the option of a decided variable. */
  chosen(vertex: Vertex): DomainOption {
    return this.of(vertex)[0] as DomainOption;
  }

  set(vertex: Vertex, domain: Domain): void {
    const previous = this.of(vertex);
    if (previous === domain) return;
    this.domains[vertex.index] = domain;
    // Adding first keeps the counters of unchanged options from touching zero.
    this.tally(vertex, domain, 1);
    this.tally(vertex, previous, -1);
  }

  /** Decides each of `vertices` for the option at the same position. */
  assign(vertices: readonly Vertex[], options: readonly DomainOption[]): void {
    for (const [position, vertex] of vertices.entries()) this.set(vertex, [at(options, position)]);
  }

  /** Returns the count of the class that `node` belongs to. */
  count(constraint: Constraint, node: number): number {
    return this.counters[constraint.offset + (constraint.classes[node] as number)] as number;
  }

  /** Returns the remainder of a quota in the class that `node` belongs to. */
  remaining(quota: Constraint, node: number): number {
    return (quota.maximum[quota.classes[node] as number] as number) - this.count(quota, node);
  }

  /** Returns whether a mandatory constraint can still hold if its subject takes this option from its domain. */
  allows(constraint: Constraint, subject: Vertex, option: DomainOption): boolean {
    if (!matches(option, constraint.subjectRole)) return true;
    if (constraint.kind === "need") return this.count(constraint, option.node) >= constraint.minimum;
    if (constraint.kind === "avoid") return this.count(constraint, option.node) === 0;
    const uncounted = this.of(subject).length === 1 ? 0 : (constraint.weights?.get(subject.index) ?? 1);
    return uncounted <= this.remaining(constraint, option.node);
  }

  /** Returns the most that an advisory constraint can add to an option of its subject. */
  reward(constraint: Constraint, option: DomainOption): bigint {
    return matches(option, constraint.subjectRole) && this.count(constraint, option.node) > 0 ? constraint.reward : 0n;
  }

  /** Returns the most that an option can be worth, including its advisory constraints other than `except`. */
  utility(vertex: Vertex, option: DomainOption, except?: Constraint): bigint {
    let utility = option.utility;
    if (vertex.advisory.length === 0) return utility;
    for (const constraint of vertex.advisory) if (constraint !== except) utility += this.reward(constraint, option);
    return utility;
  }

  /** Returns the total utility of decided variables. */
  total(vertices: readonly Vertex[]): bigint {
    this.meter.steps += vertices.length;
    return vertices.reduce((sum, vertex) => sum + this.utility(vertex, this.chosen(vertex)), 0n);
  }

  /** Returns the options of a subject that a constraint allows, or undefined if it allows them all. */
  revise(constraint: Constraint, subject: Vertex): Domain | undefined {
    const domain = this.of(subject);
    this.meter.steps += domain.length;
    const allowed = (option: DomainOption) => this.allows(constraint, subject, option);
    return domain.every(allowed) ? undefined : domain.filter(allowed);
  }

  /**
   * Removes forbidden options from `vertices` and from whatever depends on them. A variable that has none left is
   * demoted or stopped, so a complete placement ends up valid. Of two variables in conflict, the later one yields.
   */
  enforce(vertices: readonly Vertex[]): void {
    const pending = new Set(vertices.filter((v) => v.mandatory.length > 0 && this.of(v)[0] !== STOPPED).reverse());
    this.onAffected = ({ kind, subjects }) => {
      if (kind === "need") for (const subject of subjects) pending.add(subject);
    };
    for (const vertex of pending) {
      pending.delete(vertex);
      for (const constraint of vertex.mandatory) {
        const domain = this.revise(constraint, vertex);
        if (!domain) continue;
        this.set(vertex, domain.length > 0 ? domain : [stepDown(vertex, this.chosen(vertex))]);
        if (domain.length === 0) pending.add(vertex);
      }
    }
    this.onAffected = undefined;
  }

  private tally(vertex: Vertex, domain: Domain, sign: 1 | -1): void {
    const decided = domain.length === 1;
    const { node, promoted } = domain[0] as DomainOption;
    if (decided && node >= 0) this.load[node] = at(this.load, node) + sign;
    if (decided && promoted) this.promotions[node] = at(this.promotions, node) + sign;
    for (const constraint of vertex.countedBy) {
      if (!decided && !constraint.attracts) continue;
      const change = sign * (constraint.weights?.get(vertex.index) ?? 1);
      let affected = false;
      this.meter.steps += domain.length;
      for (let position = 0; position < domain.length; position++) {
        const option = domain[position] as DomainOption;
        if (!matches(option, constraint.countedRole)) continue;
        const nodeClass = constraint.classes[option.node] as number;
        const count = (this.counters[constraint.offset + nodeClass] as number) + change;
        this.counters[constraint.offset + nodeClass] = count;
        if (this.onAffected) affected ||= crossesThreshold(constraint, nodeClass, count, sign);
      }
      if (affected) this.onAffected?.(constraint);
    }
  }
}

/** Returns whether a counter that has just gone up or down to `count` can forbid an option or change a reward. */
function crossesThreshold(constraint: Constraint, nodeClass: number, count: number, sign: 1 | -1): boolean {
  switch (constraint.kind) {
    case "need":
      return sign < 0 && count < constraint.minimum;
    case "avoid":
      return sign > 0;
    case "quota":
      return sign > 0 && count + constraint.maxWeight > at(constraint.maximum, nodeClass);
    case "prefer":
      return count === (sign > 0 ? 1 : 0);
  }
}

/** Returns the next lower role on the same node. */
function stepDown(vertex: Vertex, option: DomainOption): DomainOption {
  if (!option.promoted) return STOPPED;
  return vertex.options.find(({ node, promoted }) => node === option.node && !promoted) ?? STOPPED;
}
