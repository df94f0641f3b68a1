/** Divides the network into blocks and components, and decides the order in which variables are placed. */
import { append, at } from "../../../model/collections.js";
import { connectedComponents, strongComponents } from "./graphs.js";
import type { Constraint, Network, Vertex } from "./network.js";

/** Variables that are always searched together: those joined by mandatory colocations, or by the limits of a clone. */
export type Block = readonly Vertex[];

export interface BlockIndex {
  /** In placement order. */
  readonly blocks: readonly Block[];
  blockOf(vertex: Vertex): Block;
  /** Returns the variables of some blocks, primaries first. */
  scopeOf(blocks: Iterable<Block>): Vertex[];
  /** Returns the sets of blocks that no constraint connects with each other, each in placement order. */
  components(): Block[][];
}

export function buildBlockIndex({ problem, vertices, constraints }: Network): BlockIndex {
  const primaries = new Map<Vertex, Vertex[]>();
  for (const relation of problem.relations) {
    if (relation.kind !== "colocation" || relation.score === 0) continue;
    for (const dependent of relation.dependent.variables) {
      for (const primary of relation.primary.variables)
        append(primaries, at(vertices, dependent), at(vertices, primary));
    }
  }
  const primariesOf = (vertex: Vertex) => primaries.get(vertex) ?? [];
  const ordered = strongComponents(byImportance(vertices, problem.strategy !== "default"), primariesOf).flat();
  const ranks = vertices.map(() => 0);
  ordered.forEach((vertex, rank) => {
    ranks[vertex.index] = rank;
  });

  const unordered = connectedComponents(ordered, constraints.filter(joinsBlock).map(membersOf));
  const owners = new Map<Vertex, Block>();
  for (const block of unordered) for (const vertex of block) owners.set(vertex, block);
  const blockOf = (vertex: Vertex) => owners.get(vertex) as Block;
  const blocks = strongComponents<Block>(unordered, (block) => block.flatMap(primariesOf).map(blockOf)).flat();
  return {
    blocks,
    blockOf,
    scopeOf: (selected) => [...selected].flat().sort((a, b) => at(ranks, a.index) - at(ranks, b.index)),
    components() {
      const items = new Map(blocks.map((block, index) => [block, { block, index }]));
      const itemOf = (vertex: Vertex) => items.get(blockOf(vertex)) as { block: Block; index: number };
      const links = constraints
        .filter((constraint) => !joinsBlock(constraint))
        .map((each) => membersOf(each).map(itemOf));
      return connectedComponents([...items.values()], links).map((members) => members.map(({ block }) => block));
    },
  };
}

function joinsBlock({ kind, partner, relation }: Constraint): boolean {
  return (kind === "need" && partner !== undefined) || relation.kind === "limit";
}

function membersOf({ kind, subjects, counted }: Constraint): readonly Vertex[] {
  return kind === "quota" ? counted : subjects.concat(counted);
}

/**
 * Returns the vertices in placement order (Pacemaker Explained, "Order of Resource Assignment"). The manual's criteria
 * about scores belong to placement by utilization: with the default strategy, observed outcomes follow priority and
 * configuration order alone.
 */
function byImportance(vertices: readonly Vertex[], byScore: boolean): Vertex[] {
  if (!byScore) return vertices.toSorted((a, b) => b.priority - a.priority);
  const keys = vertices.map((vertex) => {
    const { candidates, current } = vertex.variable;
    const currentScore = candidates.find(({ node }) => node === current?.node)?.score ?? -Number.MAX_VALUE;
    const bestScore = candidates.reduce((highest, { score }) => Math.max(highest, score), -Number.MAX_VALUE);
    return { vertex, here: currentScore, best: bestScore };
  });
  keys.sort((a, b) => b.vertex.priority - a.vertex.priority || b.here - a.here || b.best - a.best);
  return keys.map(({ vertex }) => vertex);
}
