/**
 * Applies an XML patch in Pacemaker's format 2: a `<diff>` with one `<change operation path>` for each change.
 *
 * - `delete` removes the element, if it exists.
 * - `modify` gives it the attributes of the element in `<change-result>`.
 * - `create` inserts the content of the change into the element, and `move` reorders the element among its siblings.
 *   Their `position` is the index in the final list of children, so they take effect last.
 *
 * These rules were observed by running crm_diff 2.1.
 */
import { childOf, childrenOf, type XmlElement } from "./element.js";
import { type Address, elementAt, removeAt, updateAt } from "./tree.js";

/** The patch is malformed or does not fit the document. */
export class PatchError extends Error {}

/** Returns the patched tree. Throws PatchError. Versions and digests are not checked here. */
export function applyPatch(original: XmlElement, patch: XmlElement): XmlElement {
  if (patch.tag !== "diff" || patch.attributes.format !== "2")
    throw new PatchError('expected <diff format="2">; create the patch with crm_diff');
  const unknown = patch.children.find(({ tag }) => tag !== "change" && tag !== "version");
  if (unknown) throw new PatchError(`unexpected element <${unknown.tag}>`);
  let root = original;
  const placements: XmlElement[] = [];
  for (const change of childrenOf(patch, "change")) {
    const { operation = "" } = change.attributes;
    if (operation === "delete") root = applyDeletion(root, change);
    else if (operation === "modify") root = applyModification(root, change);
    else if (operation === "create" || operation === "move") placements.push(change);
    else throw new PatchError(`unknown operation '${operation}': use create, modify, move or delete`);
  }
  return applyPlacements(root, placements);
}

function applyDeletion(root: XmlElement, change: XmlElement): XmlElement {
  const address = resolvePath(root, change);
  if (address?.length === 0) throw new PatchError("the root element cannot be deleted");
  return address ? removeAt(root, address) : root;
}

function applyModification(root: XmlElement, change: XmlElement): XmlElement {
  const address = requirePath(root, change);
  const result = childOf(change, "change-result")?.children[0];
  if (!result) throw new PatchError(`the change of ${change.attributes.path} has no <change-result>`);
  return updateAt(root, address, (target) => ({ ...target, attributes: result.attributes }));
}

function applyPlacements(original: XmlElement, changes: readonly XmlElement[]): XmlElement {
  const byParent = new Map<XmlElement, { address: Address; placements: Placement[] }>();
  for (const change of changes) {
    const target = requirePath(original, change);
    const isMove = change.attributes.operation === "move";
    if (isMove && target.length === 0) throw new PatchError("the root element cannot be moved");
    const address = isMove ? target.slice(0, -1) : target;
    const parent = elementAt(original, address);
    const group = byParent.getOrInsert(parent, { address, placements: [] });
    group.placements.push({ change, position: readPosition(change), from: isMove ? target.at(-1) : undefined });
  }
  // Deepest first, because rearranging children invalidates the addresses below them.
  return [...byParent.values()]
    .sort((left, right) => right.address.length - left.address.length)
    .reduce((root, { address, placements }) => updateAt(root, address, (at) => rearrange(at, placements)), original);
}

interface Placement {
  readonly change: XmlElement;
  readonly position: number;
  /** The current index of an element that moves. */
  readonly from: number | undefined;
}

function rearrange(parent: XmlElement, placements: readonly Placement[]): XmlElement {
  const moved = new Set(placements.map(({ from }) => from));
  const children = parent.children.filter((_, index) => !moved.has(index));
  for (const { change, position, from } of [...placements].sort((left, right) => left.position - right.position)) {
    if (from === undefined) children.splice(position, 0, ...change.children);
    else if (moved.delete(from)) children.splice(position, 0, parent.children[from] as XmlElement);
  }
  return { ...parent, children };
}

/**
 * Returns the index at which a change puts its element, or throws PatchError if it is invalid. Without a position, the
 * element goes to the end.
 */
function readPosition({ attributes: { position, path } }: XmlElement): number {
  if (position === undefined) return Number.MAX_SAFE_INTEGER;
  if (!/^\d+$/.test(position)) throw new PatchError(`invalid position '${position}' in the change of ${path}`);
  return Number(position);
}

function requirePath(root: XmlElement, change: XmlElement): Address {
  const address = resolvePath(root, change);
  if (!address) throw new PatchError(`${change.attributes.path} does not exist`);
  return address;
}

const PATH_STEP = /\/([^/[\]]+)(?:\[@id='(.*?)'\])?(?=\/|$)/gy;

/**
 * Returns the address of the element at a change's path, or undefined if there is none. Throws PatchError for a
 * malformed path. Each step selects the first child with the tag and, if one is given, the id.
 */
function resolvePath(root: XmlElement, { attributes: { path = "" } }: XmlElement): Address | undefined {
  const steps = [...path.matchAll(PATH_STEP)];
  if (path === "" || steps.map(([text]) => text).join("") !== path)
    throw new PatchError(`invalid path '${path}': expected steps such as /tag or /tag[@id='name']`);
  const address: number[] = [];
  let candidates: readonly XmlElement[] = [root];
  for (const [, tag, id] of steps) {
    const index = candidates.findIndex((each) => each.tag === tag && (id === undefined || each.attributes.id === id));
    if (index < 0) return undefined;
    address.push(index);
    candidates = (candidates[index] as XmlElement).children;
  }
  return address.slice(1);
}
