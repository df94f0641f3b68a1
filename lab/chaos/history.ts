/** The history of a chaos run, and its checker. Pure. */

export type Outcome = "committed" | "not-applied" | "unknown";

export interface Write {
  readonly key: string;
  /** Absent if the write deletes the key. */
  readonly value?: string;
  /** The node whose daemon the client used. */
  readonly node: string;
  readonly outcome: Outcome;
  /** When the result arrived, in milliseconds since 1970. */
  readonly time: number;
  readonly message: string;
}

/** A period in which a resource was seen active on a node, in monotonic milliseconds. */
export interface Activity {
  readonly resource: string;
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

export interface History {
  /** In order of completion. Writes of the same key do not overlap. */
  readonly writes: readonly Write[];
  readonly activities: readonly Activity[];
  /** By node: the keys in its configuration after the cluster has healed. */
  readonly finalValues: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** Returns one line for each violation. A run without any committed write or active resource also fails. */
export function checkHistory({ writes, activities, finalValues }: History): readonly string[] {
  const byKey = new Map<string, readonly Write[]>();
  for (const write of writes) byKey.set(write.key, [...(byKey.get(write.key) ?? []), write]);
  const replicas = Object.values(finalValues);
  const problems = [...byKey].flatMap(([key, keyWrites]) => {
    const values = [...new Set(replicas.map((replica) => replica[key]))];
    return values.length > 1 ? [`divergence: the nodes disagree about ${key}`] : checkKey(key, keyWrites, values[0]);
  });
  if (!writes.some(({ outcome }) => outcome === "committed")) problems.push("no evidence: no write was committed");
  if (activities.length === 0) problems.push("no evidence: no resource was seen active");
  return [...problems, ...doubleStarts(activities)];
}

/**
 * Returns the problem with the key's final value, if there is one. The final value must come from the last committed
 * write, or from a later one whose outcome is unknown.
 */
function checkKey(key: string, writes: readonly Write[], finalValue: string | undefined): readonly string[] {
  const lastCommitted = writes.findLastIndex(({ outcome }) => outcome === "committed");
  const candidates = writes.slice(lastCommitted + 1).filter(({ value }) => value === finalValue);
  if (writes[lastCommitted]?.value === finalValue || candidates.some(({ outcome }) => outcome === "unknown")) return [];
  const kind = candidates.length > 0 ? "refused write applied" : "lost write";
  return [`${kind}: ${key} is ${finalValue ?? "absent"} after ${JSON.stringify(writes)}`];
}

function doubleStarts(activities: readonly Activity[]): readonly string[] {
  return activities.flatMap((a, index) =>
    activities
      .slice(index + 1)
      .filter((b) => a.resource === b.resource && a.node !== b.node && a.from < b.to && b.from < a.to)
      .map((b) => `double start: ${a.resource} was active on ${a.node} and ${b.node} at ${Math.max(a.from, b.from)}`),
  );
}
