/**
 * An upper bound on the utility of some variables, given their domains. It is exact once they are all decided.
 *
 * Each variable keeps at most one colocation with an earlier variable, which yields a forest, and dynamic programming
 * solves the forest exactly. Of the instances under a limit, only as many count as the limit admits. All other
 * constraints are assumed to turn out well. After a change, only the path to the root is computed again.
 */

import { at } from "../../model/collections.js";
import type { Domains } from "./domains.js";
import { type Constraint, matches, type Option, STOPPED, type Vertex } from "./network.js";

interface Subtree {
  readonly vertex: Vertex;
  readonly parent: Subtree | undefined;
  /** The colocation with the parent. */
  readonly link: Constraint | undefined;
  readonly children: Subtree[];
  readonly term: Term;
  /** The best utility of the subtree for each option in the domain. */
  table: bigint[];
  stale: boolean;
}

/** One summand of the bound: a single tree, or the trees whose roots share limits. */
interface Term {
  readonly roots: Subtree[];
  limits: readonly Constraint[];
  value: bigint;
}

const max = (a: bigint, b: bigint) => (a > b ? a : b);

/** Compares for sorting, highest first. */
export const descending = (a: bigint, b: bigint): number => (a > b ? -1 : a < b ? 1 : 0);

export class Bound {
  private readonly subtrees = new Map<Vertex, Subtree>();
  private readonly staleTerms = new Set<Term>();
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
      const subtree: Subtree = { vertex, parent, link, children: [], term, table: [], stale: true };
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

  /** The best utility of a variable and its descendants, for each option in its domain. */
  estimates(vertex: Vertex): readonly bigint[] {
    const subtree = this.subtrees.get(vertex) as Subtree;
    const { link } = subtree;
    const table = this.table(subtree);
    if (link?.kind !== "prefer") return table;
    return this.domains.of(vertex).map((option, position) => at(table, position) + this.domains.reward(link, option));
  }

  hasParent(vertex: Vertex): boolean {
    return this.subtrees.get(vertex)?.parent !== undefined;
  }

  /** Must be called when the domain or the rewards of a variable change. */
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

  /** The term of a root with these limits. A term keeps only the limits that all of its roots have. */
  private termFor(limits: readonly Constraint[]): Term {
    const [limit] = limits;
    const sibling = limit?.subjects.find((vertex) => this.subtrees.has(vertex));
    const term = sibling && this.subtrees.get(sibling)?.term;
    if (!term || term.limits[0] !== limit) return { roots: [], limits, value: 0n };
    term.limits = term.limits.filter((shared) => limits.includes(shared));
    return term;
  }

  private table(root: Subtree): readonly bigint[] {
    if (!root.stale) return root.table;
    const stale = [root];
    for (const subtree of stale) for (const child of subtree.children) if (child.stale) stale.push(child);
    for (const subtree of stale.reverse()) {
      const { vertex, link, children } = subtree;
      const domain = this.domains.of(vertex);
      this.domains.meter.steps += domain.length * (1 + children.length + vertex.advisory.length);
      subtree.table = domain.map((option) => this.domains.utility(vertex, option, link));
      for (const child of children) this.addChild(subtree, child);
      subtree.stale = false;
    }
    return root.table;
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
    const bestWithout = (index: number) => (index === bestIndex ? byNode.with(index, undefined).reduce(better) : best);
    this.domains.of(parent.vertex).forEach(({ node }, position) => {
      const here = node < 0 || kind === "avoid" ? undefined : byNode[node + 1];
      const apart = kind === "need" ? byNode[0] : node < 0 ? best : bestWithout(node + 1);
      const together = here !== undefined && kind === "prefer" ? here + reward : here;
      // If neither is possible, propagation rejects the option, and any value will do.
      parent.table[position] = (parent.table[position] as bigint) + (better(together, apart) ?? best);
    });
  }

  /** Starts from all undecided roots stopped, and adds the largest gains from starting and from promoting them. */
  private limitedValue({ roots, limits }: Term): bigint {
    let value = 0n;
    const starts: bigint[] = [];
    const promotions: bigint[] = [];
    const open: Option[] = [];
    for (const root of roots) {
      const domain = this.domains.of(root.vertex);
      const table = this.table(root);
      const base = at(table, domain.length === 1 ? 0 : domain.indexOf(STOPPED));
      value += base;
      this.domains.meter.steps += domain.length;
      if (domain.length === 1) continue;
      const unpromoted = table.filter((_, position) => !at(domain, position).promoted).reduce(max);
      starts.push(unpromoted - base);
      promotions.push(table.reduce(max) - unpromoted);
      open.push(...domain);
    }
    const largest = (gains: bigint[], role: "promoted" | undefined) => {
      const rooms = limits.filter((limit) => limit.subjectRole === role).map((limit) => this.room(limit, open));
      return gains.sort(descending).slice(0, Math.min(...rooms));
    };
    return [...largest(starts, undefined), ...largest(promotions, "promoted")].reduce((a, b) => a + b, value);
  }

  /** How many more variables a limit admits in the classes that these options reach. */
  private room(limit: Constraint, options: readonly Option[]): number {
    const byClass: number[] = [];
    for (const option of options) {
      if (!matches(option, limit.subjectRole)) continue;
      byClass[at(limit.classes, option.node)] = Math.max(0, this.domains.remaining(limit, option.node));
    }
    return byClass.reduce((a, b) => a + b, 0);
  }
}

/** The larger of two utilities, where undefined means impossible. */
function better(a: bigint | undefined, b: bigint | undefined): bigint | undefined {
  return a === undefined || (b !== undefined && b > a) ? b : a;
}
