/** Depth-first branch and bound with propagation over some of the variables, while all others keep their domains. */

import { append, at } from "../../../model/collections.js";
import { Bound, descending } from "./bound.js";
import type { Domain, Domains } from "./domains.js";
import { type Constraint, type DomainOption, STOPPED, type Vertex } from "./network.js";

export interface SearchRequest {
  /** The variables to decide, primaries first. */
  readonly scope: readonly Vertex[];
  /** The domains that they start from. */
  readonly initial: Domains;
  /** Other variables whose utility counts. */
  readonly observers?: readonly Vertex[];
  /** Only a total utility above this is of interest. */
  readonly floor?: bigint;
  /** Return the first result instead of the best. */
  readonly first?: boolean;
  /** Steps that may be spent after the first descent, which is always completed. */
  readonly budget: number;
}

export interface SearchResult {
  /** The best options found, parallel to the scope. */
  readonly options: readonly DomainOption[] | undefined;
  readonly exhausted: boolean;
}

/** A variable being branched on. */
interface Branch {
  readonly position: number;
  /** The options not yet tried, best last. No result with an option is better than its ceiling. */
  readonly untried: { readonly option: DomainOption; readonly ceiling: bigint }[];
  readonly trailLength: number;
}

/** Searches, and leaves `domains` as they were. */
export function search(domains: Domains, request: SearchRequest): SearchResult {
  return new Search(domains, request).run();
}

/** Returns the variables outside `scope` whose advisory colocations depend on it. */
export function findAdvisoryDependents(scope: readonly Vertex[]): Vertex[] {
  const observers = new Set<Vertex>();
  for (const vertex of scope) {
    for (const { kind, subjects } of vertex.countedBy)
      if (kind === "prefer") for (const subject of subjects) observers.add(subject);
  }
  for (const vertex of scope) observers.delete(vertex);
  return [...observers];
}

/** The steps charged for a branch, in addition to the options that it looks at. */
const BRANCH_STEPS = 20;

class Search {
  private readonly bound: Bound;
  private readonly inScope: ReadonlySet<Vertex>;
  private readonly subjectsInScope = new Map<Constraint, Vertex[]>();
  private readonly pending = new Set<Constraint>();
  /** The previous domains, for backtracking. */
  private readonly trail: { vertex: Vertex; domain: Domain }[] = [];
  private readonly branches: Branch[] = [];
  private order: readonly Vertex[] = [];
  private floor: bigint | undefined;
  private best: DomainOption[] | undefined;

  constructor(
    private readonly domains: Domains,
    private readonly request: SearchRequest,
  ) {
    const { scope, observers = [] } = request;
    this.bound = new Bound(domains, scope.concat(observers));
    this.inScope = new Set(scope);
    this.floor = request.floor;
    for (const vertex of scope)
      for (const constraint of vertex.mandatory) append(this.subjectsInScope, constraint, vertex);
  }

  run(): SearchResult {
    const { scope, initial } = this.request;
    for (const vertex of scope) this.change(vertex, initial.of(vertex));
    this.domains.onAffected = (constraint) => {
      if (constraint.kind !== "prefer") this.pending.add(constraint);
      else for (const subject of constraint.subjects) this.bound.invalidate(subject);
    };
    const exhausted = this.reviseScope() && this.propagate() && !this.explore();
    this.domains.onAffected = undefined;
    this.undo(0);
    return { options: this.best, exhausted };
  }

  /** Returns false if the budget ran out. */
  private explore(): boolean {
    const { meter } = this.domains;
    let deadline = Infinity;
    let descended = true;
    if (!this.isPromising(this.bound.value())) return true;
    this.order = this.branchingOrder();
    this.descend(0, this.bound.value());
    for (let branch = this.branches.at(-1); branch; branch = this.branches.at(-1)) {
      if (this.best && this.request.first) break;
      const next = branch.untried.pop();
      if (!next || !this.isPromising(next.ceiling)) {
        this.branches.pop();
        continue;
      }
      if (!descended) {
        deadline = Math.min(deadline, meter.steps + this.request.budget);
        if (meter.steps >= deadline) return false;
      }
      meter.steps += BRANCH_STEPS;
      const vertex = at(this.order, branch.position);
      this.undo(branch.trailLength);
      this.change(vertex, [next.option]);
      // The bound already assumes that a child takes its best option. Computing it again at every level would make
      // the first descent through a large tree quadratic.
      const assumed = deadline === Infinity && this.bound.hasParent(vertex);
      descended = this.propagate() && this.descend(branch.position + 1, assumed ? next.ceiling : this.bound.value());
    }
    return true;
  }

  /** Opens a branch on the next undecided variable, or records a result. Returns whether it opened a branch. */
  private descend(from: number, ceiling: bigint): boolean {
    if (!this.isPromising(ceiling)) return false;
    for (let position = from; position < this.order.length; position++) {
      const vertex = at(this.order, position);
      if (this.domains.of(vertex).length === 1) continue;
      const choices = this.rankOptions(vertex);
      const ceilingOfOthers = this.bound.isAdditive(vertex) ? ceiling - at(choices, 0).estimate : undefined;
      const untried = choices.map(({ option, estimate }) => ({
        option,
        ceiling: ceilingOfOthers === undefined ? ceiling : ceilingOfOthers + estimate,
      }));
      this.branches.push({ position, untried: untried.reverse(), trailLength: this.trail.length });
      return true;
    }
    if (this.isPromising(this.bound.value())) {
      this.floor = this.bound.value();
      this.best = this.request.scope.map((vertex) => this.domains.chosen(vertex));
    }
    return false;
  }

  private isPromising(ceiling: bigint): boolean {
    return this.floor === undefined || ceiling > this.floor;
  }

  /** Returns the order of the scope, except that the instances of a clone with the best options come first. */
  private branchingOrder(): Vertex[] {
    const resources = new Map<unknown, Vertex[]>();
    for (const vertex of this.request.scope) append(resources, vertex.variable.resource, vertex);
    return [...resources.values()].flatMap((instances) => {
      if (instances.length === 1) return instances;
      const favorites = instances.map((vertex) => at(this.rankOptions(vertex), 0));
      // A search for any improvement usually fails, and does so fastest if it begins with the promoted instance: giving
      // up that node costs the stickiness of all dependents at once.
      const leads = ({ vertex }: Choice) => (this.request.first && vertex.variable.current?.promoted ? 1 : 0);
      return favorites.sort((a, b) => leads(b) - leads(a) || this.compareChoices(a, b)).map(({ vertex }) => vertex);
    });
  }

  private rankOptions(vertex: Vertex): Choice[] {
    const estimates = this.bound.estimates(vertex);
    this.domains.meter.steps += estimates.length;
    return this.domains
      .of(vertex)
      .map((option, position) => ({ vertex, option, estimate: at(estimates, position) }))
      .sort((a, b) => this.compareChoices(a, b));
  }

  private compareChoices(a: Choice, b: Choice): number {
    if (a.estimate !== b.estimate) return descending(a.estimate, b.estimate);
    if (a.option === STOPPED || b.option === STOPPED) return b.option.node - a.option.node;
    if (a.vertex !== b.vertex && a.option.promoted && b.option.promoted)
      return comparePromotions(this.domains, a.vertex, a.option.node, b.option.node);
    return compareNodes(this.domains, a.vertex, a.option.node, b.option.node);
  }

  /** Removes the options that pending constraints forbid. Returns false if a variable has none left. */
  private propagate(): boolean {
    for (const constraint of this.pending) {
      this.pending.delete(constraint);
      // The other kinds are symmetric, so checking the scope also protects the variables outside it.
      const subjects = constraint.kind === "need" ? constraint.subjects : this.subjectsInScope.get(constraint);
      if (subjects && !this.revise(constraint, subjects)) return false;
    }
    return true;
  }

  private reviseScope(): boolean {
    return [...this.subjectsInScope].every(([constraint, subjects]) => this.revise(constraint, subjects));
  }

  private revise(constraint: Constraint, subjects: readonly Vertex[]): boolean {
    for (const subject of subjects) {
      if (this.domains.of(subject).length > 1 && !this.inScope.has(subject)) continue;
      const domain = this.domains.revise(constraint, subject);
      if (domain?.length === 0) return false;
      if (domain) this.change(subject, domain);
    }
    return true;
  }

  private change(vertex: Vertex, domain: Domain): void {
    this.trail.push({ vertex, domain: this.domains.of(vertex) });
    this.domains.set(vertex, domain);
    this.bound.invalidate(vertex);
  }

  private undo(trailLength: number): void {
    while (this.trail.length > trailLength) {
      const { vertex, domain } = this.trail.pop() as (typeof this.trail)[number];
      this.domains.set(vertex, domain);
      this.bound.invalidate(vertex);
    }
    if (this.pending.size > 0) this.pending.clear();
  }
}

interface Choice {
  readonly vertex: Vertex;
  readonly option: DomainOption;
  readonly estimate: bigint;
}

/**
 * Returns a negative number if `vertex` should rather be on node `a` than on node `b`, given the variables decided so
 * far. This chooses between nodes that are equally good by the objective (Pacemaker Explained, "Placement Strategy").
 */
function compareNodes(domains: Domains, vertex: Vertex, a: number, b: number): number {
  const { strategy } = domains.network.problem;
  if (strategy === "minimal") return a - b;
  return (
    compareSiblings(domains, vertex, a, b) ||
    (strategy === "balanced" ? compareFreeCapacity(domains, a, b) : 0) ||
    at(domains.load, a) - at(domains.load, b) ||
    a - b
  );
}

/**
 * Returns a negative number if `vertex` should rather be promoted on node `a` than on `b`. A promotion adds no resource
 * to a node, so load decides it only if others follow it. Otherwise promotions are spread.
 */
function comparePromotions(domains: Domains, vertex: Vertex, a: number, b: number): number {
  const isFollowed = vertex.countedBy.some(
    ({ relation, attracts, countedRole }) => relation.kind === "colocation" && attracts && countedRole === "promoted",
  );
  if (isFollowed || domains.network.problem.strategy === "minimal") return compareNodes(domains, vertex, a, b);
  return at(domains.promotions, a) - at(domains.promotions, b) || a - b;
}

/**
 * Returns a negative number if node `a` has fewer instances of the clone than `b`. Quorate rule: spread the instances
 * of a clone, so that losing a node takes out as few of them as possible.
 */
function compareSiblings(domains: Domains, vertex: Vertex, a: number, b: number): number {
  let difference = 0;
  for (const limit of vertex.mandatory)
    if (limit.relation.kind === "limit") difference += domains.count(limit, a) - domains.count(limit, b);
  return difference;
}

/**
 * Returns a negative number if node `a` has more free capacity than `b`. Each utilization attribute has one vote
 * (Pacemaker Explained, "How Multiple Capacities Combine").
 */
function compareFreeCapacity(domains: Domains, a: number, b: number): number {
  return domains.network.capacities.reduce(
    (votes, capacity) => votes + Math.sign(domains.remaining(capacity, b) - domains.remaining(capacity, a)),
    0,
  );
}
