/**
 * Partitions the nodes into cliques: sets in which every pair of nodes can reach each other.
 *
 * In: nodes by rank, their bidirectional links, and a preference for breaking ties. Out: the cliques.
 * Never: two nodes with the same information compute different cliques.
 *
 * Connected components would not do: a component may contain two nodes that cannot communicate, and every message
 * between them would block forever.
 *
 * The search first removes the most isolated nodes one by one, which solves most real failures, and then backtracks for
 * a better result. It is exact on small inputs. On a badly fragmented network it returns the best result within its
 * budget.
 */
import {
  addRank,
  compareSets,
  differenceSize,
  hasRank,
  intersection,
  type NodeSet,
  sizeOf,
  withRank,
} from "./node-set.js";

/**
 * Tie-breakers between cliques of equal size: more nodes of `sound`, more nodes of `kept`, containing `first`, and then
 * the lowest ranks.
 */
export interface CliquePreference {
  readonly sound?: NodeSet;
  readonly kept: NodeSet;
  readonly first: number | undefined;
}

const SEARCH_BUDGET = 2000;
/** The approximate number of bit set words that one search may examine. Each step scans the links of all nodes. */
const WORK_BUDGET = 500_000;

/** Yields disjoint cliques that cover `nodes`, largest first. `links` is indexed by rank and has no self-links. */
export function* partitionIntoCliques(
  nodes: NodeSet,
  links: readonly NodeSet[],
  preference: CliquePreference,
): Generator<NodeSet> {
  for (let remaining = nodes; sizeOf(remaining) > 0;) {
    const clique = largestClique(remaining, links, preference);
    yield clique;
    remaining = remaining.map((bits, word) => bits & ~(clique[word] ?? 0));
  }
}

function largestClique(nodes: NodeSet, links: readonly NodeSet[], preference: CliquePreference): NodeSet {
  let best: NodeSet = [];
  let bestSize = 0;
  let budget = Math.min(SEARCH_BUDGET, Math.ceil(WORK_BUDGET / (links.length * nodes.length)));

  const search = (candidates: NodeSet): void => {
    const size = sizeOf(candidates);
    if (size < bestSize) return;
    const isolated = mostIsolated(candidates, links);
    if (isolated === undefined) {
      if (size > bestSize || isBetter(candidates, best, preference)) {
        best = candidates;
        bestSize = size;
      }
      return;
    }
    search(withRank(candidates, isolated, false));
    budget -= 1;
    if (budget > 0) search(linkedWith(candidates, isolated, links));
  };
  search(nodes);
  return best;
}

function linkedWith(candidates: NodeSet, node: number, links: readonly NodeSet[]): NodeSet {
  const linked = [...intersection(candidates, links[node] ?? [])];
  addRank(linked, node);
  return linked;
}

/** Returns the node with the most missing links (the highest rank wins a tie), or undefined if `nodes` is a clique. */
function mostIsolated(nodes: NodeSet, links: readonly NodeSet[]): number | undefined {
  let mostIsolatedNode: number | undefined;
  let mostMissing = 0;
  for (let node = 0; node < links.length; node++) {
    if (!hasRank(nodes, node)) continue;
    const missing = differenceSize(nodes, links[node] ?? []) - 1;
    if (missing > 0 && missing >= mostMissing) {
      mostIsolatedNode = node;
      mostMissing = missing;
    }
  }
  return mostIsolatedNode;
}

/** Compares two cliques of equal size. */
function isBetter(a: NodeSet, b: NodeSet, { sound = [], kept, first }: CliquePreference): boolean {
  for (const preferred of [sound, kept]) {
    const difference = sizeOf(intersection(a, preferred)) - sizeOf(intersection(b, preferred));
    if (difference !== 0) return difference > 0;
  }
  if (first !== undefined && hasRank(a, first) !== hasRank(b, first)) return hasRank(a, first);
  return compareSets(a, b) < 0;
}
