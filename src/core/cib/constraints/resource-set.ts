/**
 * Which members of adjacent resource sets a constraint relates (Pacemaker Explained, "Resource Sets").
 *
 * In an ordering constraint, a set with `sequential: true` is represented by the member nearest to the other set, and
 * any other set by all members. In a colocation, only a set with `sequential: false` is represented by all members.
 */
interface MemberSet<T> {
  readonly members: readonly T[];
  readonly sequential?: boolean | undefined;
}

/** Returns the members of an ordered set that the next set waits for. */
export function lastInOrder<T>({ members, sequential }: MemberSet<T>): readonly T[] {
  return sequential ? members.slice(-1) : members;
}

/** Returns the members of an ordered set that wait for the previous set. */
export function firstInOrder<T>({ members, sequential }: MemberSet<T>): readonly T[] {
  return sequential ? members.slice(0, 1) : members;
}

/** Returns the members of a colocated set that depend on the next set. */
export function dependentsIn<T>({ members, sequential }: MemberSet<T>): readonly T[] {
  return sequential === false ? members : members.slice(0, 1);
}

/** Returns the members of a colocated set that the previous set depends on. */
export function primariesIn<T>({ members, sequential }: MemberSet<T>): readonly T[] {
  return sequential === false ? members : members.slice(-1);
}

export function adjacentPairs<T>(list: readonly T[]): readonly (readonly [T, T])[] {
  return list.slice(1).map((next, index) => [list[index] as T, next] as const);
}
