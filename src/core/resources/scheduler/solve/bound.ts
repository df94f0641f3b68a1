/**
 * An upper bound on the utility of some variables, given their domains. It is exact once they are all decided.
 *
 * Each variable keeps at most one colocation with an earlier variable, which yields a forest, and dynamic programming
 * solves the forest exactly. Of the instances under a limit, only as many count as the limit admits. All other
 * constraints are assumed to turn out well. After a change, only the path to the root is computed again.
 */

import { at } from "../../../model/collections.js";
import type { Domain, Domains } from "./domains.js";
import { type Constraint, matches, type Vertex } from "./network.js";

interface Subtree {
  readonly vertex: Vertex;
  readonly parent: Subtree | undefined;
  /** The colocation with the parent. */
  readonly link: Constraint | undefined;
  readonly children: Subtree[];
  readonly term: Summand;
  /** The best utility of the subtree for each option in the domain. */
  table: bigint[];
  /** Derived from the table, for a root under a limit. */
  gains: Gains | undefined;
  stale: boolean;
}

/** A base utility, what starting adds to it, and what promoting adds to that. */
interface Gains {
  readonly base: bigint;
  readonly start: bigint;
  readonly promotion: bigint;
}

/** One summand of the bound: a single tree, or the trees whose roots share limits. */
interface Summand {
  readonly roots: Subtree[];
  limits: readonly Constraint[];
  value: bigint;
}

const max = (a: bigint, b: bigint) => (a > b ? a : b);

/** Compares for sorting, highest first. */
export const descending = (a: bigint, b: bigint): number => (a > b ? -1 : a < b ? 1 : 0);

export class Bound {
  private readonly subtrees = new Map<Vertex, Subtree>();
  private readonly staleTerms = new Set<Summand>();
  private sum = 0n;

  constructor(
    private readonly domains: Domains,
    vertices: readonly Vertex[],
  ) {
    for (const vertex of vertices) {
      const limits = vertex.mandatory.filter(({ relation }) => relation.kind === "limit");
      const link = limits.length > 0 ? undefined : this.chooseLink(vertex);
      const parent = link?.partner && this.subtrees.get(link.partner);
      const term = parent?.term ?? this.termFor(limits);
      const subtree: Subtree = { vertex, parent, link, children: [], term, table: [], gains: undefined, stale: true };
      (parent?.children ?? term.roots).push(subtree);
      this.subtrees.set(vertex, subtree);
      this.staleTerms.add(term);
    }
  }

  value(): bigint {
    for (const term of this.staleTerms) {
      this.sum -= term.value;
      term.value = term.limits.length > 0 ? this.limitedValue(term) : this.table(at(term.roots, 0)).reduce(max);
      this.sum += term.value;
    }
    this.staleTerms.clear();
    return this.sum;
  }

  /** Returns the best utility of a variable and its descendants, for each option in its domain. */
  estimates(vertex: Vertex): readonly bigint[] {
    const subtree = this.subtrees.get(vertex) as Subtree;
    const { link } = subtree;
    const table = this.table(subtree);
    if (link?.kind !== "prefer") return table;
    return this.domains.of(vertex).map((option, position) => at(table, position) + this.domains.reward(link, option));
  }

  /** Returns whether an option lowers the bound by at least as much as its estimate is below the best one. */
  isAdditive(vertex: Vertex): boolean {
    const { parent, term } = this.subtrees.get(vertex) as Subtree;
    return parent ? this.domains.of(parent.vertex).length === 1 : term.limits.length === 0;
  }

  hasParent(vertex: Vertex): boolean {
    return this.subtrees.get(vertex)?.parent !== undefined;
  }

  /**
   * Marks the estimates of a variable and its ancestors as stale. Call it when the variable's domain or rewards change.
   */
  invalidate(vertex: Vertex): void {
    for (let subtree = this.subtrees.get(vertex); subtree && !subtree.stale; subtree = subtree.parent) {
      subtree.stale = true;
      if (!subtree.parent) this.staleTerms.add(subtree.term);
    }
  }

  private chooseLink({ mandatory, advisory }: Vertex): Constraint | undefined {
    const usable = ({ partner }: Constraint) => partner !== undefined && this.subtrees.has(partner);
    return mandatory.find((link) => link.attracts && usable(link)) ?? advisory.find(usable) ?? mandatory.find(usable);
  }

  /** Returns the term of a root with these limits. A term keeps only the limits that all of its roots have. */
  private termFor(limits: readonly Constraint[]): Summand {
    const [limit] = limits;
    const sibling = limit?.subjects.find((vertex) => this.subtrees.has(vertex));
    const term = sibling && this.subtrees.get(sibling)?.term;
    if (!term || term.limits[0] !== limit) return { roots: [], limits, value: 0n };
    term.limits = term.limits.filter((shared) => limits.includes(shared));
    return term;
  }

  private table(root: Subtree): readonly bigint[] {
    if (!root.stale) return root.table;
    if (root.children.length === 0) return this.compute(root);
    const stale = [root];
    for (const subtree of stale) for (const child of subtree.children) if (child.stale) stale.push(child);
    for (const subtree of stale.reverse()) this.compute(subtree);
    return root.table;
  }

  /** Recomputes and returns the subtree's table of utilities. The tables of its children must be up to date. */
  private compute(subtree: Subtree): readonly bigint[] {
    const { vertex, link, children } = subtree;
    const domain = this.domains.of(vertex);
    this.domains.meter.steps += domain.length * (1 + children.length + vertex.advisory.length);
    subtree.table = domain.map((option) => this.domains.utility(vertex, option, link));
    for (const child of children) this.addChild(subtree, child);
    subtree.gains = undefined;
    subtree.stale = false;
    return subtree.table;
  }

  /** Adds to each option of the parent the best that the child can do with it. */
  private addChild(parent: Subtree, child: Subtree): void {
    const { kind, reward } = child.link as Constraint;
    // Indexed by node + 1, so that being stopped is at index 0.
    const byNode: (bigint | undefined)[] = [];
    this.domains.of(child.vertex).forEach(({ node }, position) => {
      const value = child.table[position] as bigint;
      byNode[node + 1] = max(value, byNode[node + 1] ?? value);
    });
    const best = child.table.reduce(max);
    const bestIndex = byNode.indexOf(best);
    const bestWithout = (index: number) =>
      index === bestIndex ? byNode.with(index, undefined).reduce(maxDefined) : best;
    this.domains.of(parent.vertex).forEach(({ node }, position) => {
      const sameNodeUtility = node < 0 || kind === "avoid" ? undefined : byNode[node + 1];
      const apart = kind === "need" ? byNode[0] : node < 0 ? best : bestWithout(node + 1);
      const together = sameNodeUtility !== undefined && kind === "prefer" ? sameNodeUtility + reward : sameNodeUtility;
      // If neither is possible, propagation rejects the option, and any value will do.
      parent.table[position] = (parent.table[position] as bigint) + (maxDefined(together, apart) ?? best);
    });
  }

  /**
   * Returns the bound of a term under its limits. It starts from all undecided roots stopped, and adds the largest
   * gains from starting and from promoting them.
   */
  private limitedValue(term: Summand): bigint {
    const { roots } = term;
    let value = 0n;
    const starts: bigint[] = [];
    const promotions: bigint[] = [];
    this.domains.meter.steps += 2 * roots.length;
    for (let index = 0; index < roots.length; index++) {
      const root = roots[index] as Subtree;
      if (root.stale || !root.gains) root.gains = computeGains(this.domains.of(root.vertex), this.table(root));
      const { base, start, promotion } = root.gains;
      if (base !== 0n) value += base;
      if (start > 0n) starts.push(start);
      if (promotion > 0n) promotions.push(promotion);
    }
    return value + this.sumOfLargest(starts, term, undefined) + this.sumOfLargest(promotions, term, "promoted");
  }

  /** Returns the sum of as many gains as the limits on a role admit. */
  private sumOfLargest(gains: bigint[], { roots, limits }: Summand, role: "promoted" | undefined): bigint {
    let count = gains.length;
    if (count === 0) return 0n;
    for (const limit of limits)
      if (limit.subjectRole === role) count = Math.min(count, this.remainingSlots(limit, roots));
    if (count < gains.length) gains.sort(descending).length = count;
    return gains.reduce((a, b) => a + b, 0n);
  }

  /** Returns how many more variables a limit admits in the classes that the undecided roots can reach. */
  private remainingSlots(limit: Constraint, roots: readonly Subtree[]): number {
    if (limit.maximum.length === 1) return Math.max(0, this.domains.remaining(limit, 0));
    const byClass: number[] = [];
    for (const { vertex } of roots) {
      const domain = this.domains.of(vertex);
      this.domains.meter.steps += domain.length;
      for (const option of domain) {
        if (domain.length === 1 || !matches(option, limit.subjectRole)) continue;
        byClass[at(limit.classes, option.node)] = Math.max(0, this.domains.remaining(limit, option.node));
      }
    }
    return byClass.reduce((a, b) => a + b, 0);
  }
}

/**
 * Returns a variable's base utility, and what a start and a promotion add to it. The base is the last option of the
 * domain: the only one if the variable is decided, and otherwise STOPPED.
 */
function computeGains(domain: Domain, table: readonly bigint[]): Gains {
  const base = table[table.length - 1] as bigint;
  let unpromoted = base;
  let best = base;
  for (let position = 0; position < table.length - 1; position++) {
    const value = table[position] as bigint;
    if (value > best) best = value;
    if (value > unpromoted && !domain[position]?.promoted) unpromoted = value;
  }
  return { base, start: unpromoted - base, promotion: best - unpromoted };
}

/** Returns the larger of two utilities, where undefined means impossible. */
function maxDefined(a: bigint | undefined, b: bigint | undefined): bigint | undefined {
  return a === undefined || (b !== undefined && b > a) ? b : a;
}
