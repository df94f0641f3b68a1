/**
 * Bit sets of nodes, indexed by rank and stored as arrays of 32-bit words. Reachability is recomputed on every network
 * change, and lookups by name would dominate the CPU time of a large cluster.
 */
export type NodeSet = readonly number[];

const WORD_BITS = 32;

/** Returns an empty set with room for ranks below `size`. */
export function emptySet(size: number): number[] {
  return new Array<number>(Math.ceil(size / WORD_BITS)).fill(0);
}

export function setFromRanks(ranks: Iterable<number>, size: number): number[] {
  const set = emptySet(size);
  for (const rank of ranks) addRank(set, rank);
  return set;
}

export function addRank(set: number[], rank: number): void {
  const word = Math.floor(rank / WORD_BITS);
  set[word] = (set[word] ?? 0) | (1 << (rank % WORD_BITS));
}

export function hasRank(set: NodeSet, rank: number): boolean {
  return (((set[Math.floor(rank / WORD_BITS)] ?? 0) >>> (rank % WORD_BITS)) & 1) === 1;
}

/** Returns the set with `rank` added or removed. */
export function withRank(set: NodeSet, rank: number, present: boolean): NodeSet {
  if (hasRank(set, rank) === present) return set;
  const word = Math.floor(rank / WORD_BITS);
  return set.map((bits, index) => (index === word ? bits ^ (1 << (rank % WORD_BITS)) : bits));
}

export function intersection(a: NodeSet, b: NodeSet): NodeSet {
  return a.map((bits, index) => bits & (b[index] ?? 0));
}

export function sizeOf(set: NodeSet): number {
  let size = 0;
  for (const bits of set) size += popCount(bits);
  return size;
}

/** Returns the number of nodes in `set` that are not in `other`. */
export function differenceSize(set: NodeSet, other: NodeSet): number {
  let size = 0;
  for (let word = 0; word < set.length; word++) size += popCount((set[word] as number) & ~(other[word] ?? 0));
  return size;
}

/** Orders sets by the lowest rank in which they differ: negative if `a` contains that rank. */
export function compareSets(a: NodeSet, b: NodeSet): number {
  for (let word = 0; word < a.length; word++) {
    const difference = (a[word] as number) ^ (b[word] ?? 0);
    if (difference === 0) continue;
    const lowest = difference & -difference;
    return ((a[word] as number) & lowest) !== 0 ? -1 : 1;
  }
  return 0;
}

function popCount(word: number): number {
  let bits = word - ((word >>> 1) & 0x55555555);
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333);
  return (((bits + (bits >>> 4)) & 0x0f0f0f0f) * 0x01010101) >>> 24;
}
