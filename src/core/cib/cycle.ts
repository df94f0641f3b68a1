/** Cycle detection in a directed graph of constraints. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  /** The constraint that the edge comes from. Absent for the implicit ordering within groups and clones. */
  readonly id?: string;
}

export interface Circle {
  /** The constraint that closes the cycle: of those in the cycle, the last one in the edge list. */
  readonly id: string;
  /** The vertices in order, with the first repeated at the end. */
  readonly names: readonly string[];
}

/** Returns one cycle, if there is any. Iterative, because a chain can be as long as the number of resources. */
export function findCircle(arrows: readonly Arrow[]): Circle | undefined {
  const from = new Map<string, Arrow[]>();
  for (const arrow of arrows) {
    const known = from.get(arrow.from);
    if (known) known.push(arrow);
    else from.set(arrow.from, [arrow]);
  }
  const done = new Set<string>();
  for (const start of from.keys()) {
    const circle = walk(start, from, done);
    if (circle) return describe(circle, arrows);
  }
  return undefined;
}

interface Stop {
  readonly name: string;
  readonly by?: Arrow;
  next: number;
}

/** Depth-first search from `start`. Returns the edges of a cycle, and adds fully explored vertices to `done`. */
function walk(start: string, from: ReadonlyMap<string, readonly Arrow[]>, done: Set<string>): Arrow[] | undefined {
  if (done.has(start)) return undefined;
  const trail: Stop[] = [{ name: start, next: 0 }];
  const onTrail = new Set([start]);
  for (let stop = trail.at(-1); stop; stop = trail.at(-1)) {
    const arrow = from.get(stop.name)?.[stop.next++];
    if (!arrow) {
      done.add(stop.name);
      onTrail.delete(stop.name);
      trail.pop();
    } else if (onTrail.has(arrow.to)) {
      const back = trail.findIndex(({ name }) => name === arrow.to);
      return [...trail.slice(back + 1).flatMap(({ by }) => by ?? []), arrow];
    } else if (!done.has(arrow.to)) {
      trail.push({ name: arrow.to, by: arrow, next: 0 });
      onTrail.add(arrow.to);
    }
  }
  return undefined;
}

function describe(circle: readonly Arrow[], arrows: readonly Arrow[]): Circle {
  const inCircle = new Set(circle);
  const named = arrows.filter((arrow) => inCircle.has(arrow));
  const id = named.findLast((arrow) => arrow.id !== undefined)?.id ?? "";
  const [first] = circle;
  return { id, names: [...(first ? [first.from] : []), ...circle.map((arrow) => arrow.to)] };
}
