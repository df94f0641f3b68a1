/** Computes the `<change>` elements of an XML patch in Pacemaker's format 2. patch.ts describes the format. */
import { element, type XmlElement } from "./element.js";
import { isSameXml, pathStep } from "./tree.js";

/** Returns the changes that turn `before` into `after`. Both roots must have the same tag. */
export function diffXml(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  const deletions: XmlElement[] = [];
  const others: XmlElement[] = [];
  const compare = (original: XmlElement, changed: XmlElement, path: string): void => {
    if (isSameXml(original, changed)) return;
    others.push(...attributeChanges(original, changed, path));
    const counterparts = pairChildren(original.children, changed.children);
    const kept = new Set(counterparts.values());
    for (const [index, child] of original.children.entries())
      if (!kept.has(index)) deletions.push(element("change", { operation: "delete", path: path + pathStep(child) }));
    const unmoved = longestIncreasing([...kept]);
    for (const [position, child] of changed.children.entries()) {
      const index = counterparts.get(position);
      if (index === undefined) {
        others.push(element("change", { operation: "create", path, position }, [child]));
        continue;
      }
      const childPath = path + pathStep(child);
      if (!unmoved.has(index)) others.push(element("change", { operation: "move", path: childPath, position }));
      compare(original.children[index] as XmlElement, child, childPath);
    }
  };
  compare(before, after, pathStep(before));
  return [...deletions, ...others];
}

function attributeChanges(before: XmlElement, after: XmlElement, path: string): readonly XmlElement[] {
  const set = Object.entries(after.attributes)
    .filter(([name, value]) => before.attributes[name] !== value)
    .map(([name, value]) => element("change-attr", { name, operation: "set", value }));
  const unset = Object.keys(before.attributes)
    .filter((name) => !Object.hasOwn(after.attributes, name))
    .map((name) => element("change-attr", { name, operation: "unset" }));
  if (set.length + unset.length === 0) return [];
  return [
    element("change", { operation: "modify", path }, [
      element("change-list", {}, [...set, ...unset]),
      element("change-result", {}, [{ ...after, children: [] }]),
    ]),
  ];
}

/**
 * Maps indexes in `after` to indexes in `before`. Siblings that a path cannot tell apart stay unpaired, so the patch
 * deletes all of them and creates them again.
 */
function pairChildren(before: readonly XmlElement[], after: readonly XmlElement[]): ReadonlyMap<number, number> {
  const ambiguous = new Set([...ambiguousTags(before), ...ambiguousTags(after)]);
  const indexByStep = new Map(before.map((child, index) => [pathStep(child), index]));
  return new Map(
    after.flatMap((child, position) => {
      const index = ambiguous.has(child.tag) ? undefined : indexByStep.get(pathStep(child));
      return index === undefined ? [] : [[position, index] as const];
    }),
  );
}

/**
 * Returns the tags of the siblings that a path step cannot tell apart. A step without an id matches every sibling with
 * its tag.
 */
function ambiguousTags(siblings: readonly XmlElement[]): readonly string[] {
  const idsByTag = new Map<string, Set<string | undefined>>();
  return siblings.flatMap(({ tag, attributes: { id } }) => {
    const ids = idsByTag.get(tag) ?? new Set();
    const isAmbiguous = ids.has(id) || ids.has(undefined) || (id === undefined && ids.size > 0);
    idsByTag.set(tag, ids.add(id));
    return isAmbiguous ? [tag] : [];
  });
}

/**
 * Returns a longest increasing subsequence of distinct numbers. Leaving these elements in place needs the fewest moves.
 */
function longestIncreasing(values: readonly number[]): ReadonlySet<number> {
  const tails: number[] = [];
  const predecessors = new Map<number, number | undefined>();
  for (const value of values) {
    let length = tails.length;
    while (length > 0 && (tails[length - 1] as number) > value) length--;
    predecessors.set(value, tails[length - 1]);
    tails[length] = value;
  }
  const result = new Set<number>();
  for (let value = tails.at(-1); value !== undefined; value = predecessors.get(value)) result.add(value);
  return result;
}
