/**
 * Preserves XML details that the model does not represent: ids, element order, explicit defaults, the spelling of
 * scores, and unknown elements.
 *
 * Notes are the difference between the original XML and our canonical XML. They are computed when a CIB is read and
 * applied when it is printed. A note applies only while the model still has the value that it had then, so notes never
 * undo a later change and never affect scheduling.
 */
import { keyedChildren } from "../../core/access/cib-element.js";
import type { XmlNote } from "../../core/cib/configuration.js";
import type { XmlElement } from "../xml/element.js";
import { printXmlFlat } from "../xml/printer.js";
import { readXml } from "../xml/reader.js";
import { withUniqueIds } from "./ids.js";

/** Compares the original XML with the canonical XML. `resolve` returns the target of an `id-ref`. */
export function computeNotes(
  originalRoot: XmlElement,
  canonicalRoot: XmlElement,
  resolve: (element: XmlElement) => XmlElement,
): readonly XmlNote[] {
  const notes: XmlNote[] = [];
  const compare = (original: XmlElement, canonical: XmlElement, path: string): void => {
    const canonicalChildren = keyedChildren(canonical.children);
    const originalChildren = keyedChildren(original.children, resolve);
    const note = { path, ...attributeNotes(original, canonical), ...childNotes(originalChildren, canonicalChildren) };
    if (note.attributes ?? note.children ?? note.without) notes.push(note);
    for (const [key, child] of originalChildren) {
      const counterpart = canonicalChildren.get(key);
      if (counterpart) compare(child, counterpart, `${path}/${key}`);
    }
  };
  compare(originalRoot, canonicalRoot, "");
  return notes;
}

function attributeNotes(original: XmlElement, canonical: XmlElement): Pick<XmlNote, "attributes"> {
  const names = new Set([...Object.keys(canonical.attributes), ...Object.keys(original.attributes)]);
  const attributes = [...names].flatMap((name) => {
    const ours = canonical.attributes[name];
    const written = original.attributes[name];
    if (ours === written) return [];
    return [{ name, ...(ours === undefined ? {} : { ours }), ...(written === undefined ? {} : { written }) }];
  });
  return attributes.length > 0 ? { attributes } : {};
}

function childNotes(
  originalChildren: ReadonlyMap<string, XmlElement>,
  canonicalChildren: ReadonlyMap<string, XmlElement>,
): Pick<XmlNote, "children" | "without"> {
  const without = [...canonicalChildren].flatMap(([key, child]) =>
    originalChildren.has(key) ? [] : [{ key, xml: printXmlFlat(child) }],
  );
  const commonKeys = [...canonicalChildren.keys()].filter((key) => originalChildren.has(key));
  const isSameOrder =
    commonKeys.length === originalChildren.size &&
    [...originalChildren.keys()].every((key, index) => key === commonKeys[index]);
  const children = [...originalChildren].map(([key, child]) =>
    canonicalChildren.has(key) ? { key } : { key, xml: printXmlFlat(child) },
  );
  return { ...(isSameOrder ? {} : { children }), ...(without.length > 0 ? { without } : {}) };
}

/** Returns the canonical XML with the original details restored, wherever the notes still apply. */
export function applyNotes(root: XmlElement, notes: readonly XmlNote[]): XmlElement {
  return withUniqueIds(notes.length === 0 ? root : new NoteApplier(notes).apply(root));
}

/**
 * Returns the key under which the note for a path is found. Omits enclosing groups and clones, so that a resource keeps
 * its notes when it is moved into or out of one.
 */
function lookupKey(path: string): string {
  return path.replace(/^\/resources(?:\/(?:clone|group) [^/]+)+(?=\/(?:group|primitive) )/, "/resources");
}

class NoteApplier {
  private readonly byPath: ReadonlyMap<string, XmlNote>;
  /** Canonical elements by the id under which they are printed. */
  private readonly canonicalById = new Map<string, XmlElement>();
  /** Elements that were written as `id-ref`. A reference is kept only while it is still equal to its target. */
  private readonly references: { readonly canonical: XmlElement; readonly path: string; readonly to: string }[] = [];
  private readonly staleReferencePaths = new Set<string>();

  constructor(notes: readonly XmlNote[]) {
    this.byPath = new Map(notes.map((note) => [lookupKey(note.path), note]));
  }

  apply(root: XmlElement): XmlElement {
    const firstPass = this.applyAt(root, "");
    for (const { canonical, path, to } of this.references) {
      const target = this.canonicalById.get(to);
      if (!target || !equalIgnoringIds(canonical, target)) this.staleReferencePaths.add(path);
    }
    return this.staleReferencePaths.size === 0 ? firstPass : this.applyAt(root, "");
  }

  private applyAt(canonical: XmlElement, path: string): XmlElement {
    const childrenByKey = keyedChildren(canonical.children);
    const note = this.noteAt(path, childrenByKey);
    const restored =
      note && !this.staleReferencePaths.has(path) && stillApplies(note, childrenByKey)
        ? applyNote(canonical, childrenByKey, note)
        : undefined;
    const { attributes, children } = restored ?? { attributes: canonical.attributes, children: [...childrenByKey] };
    const { id, "id-ref": to } = attributes;
    if (id !== undefined) this.canonicalById.set(id, canonical);
    if (to !== undefined) this.references.push({ canonical, path, to });
    const notedXml = new Map(note?.children?.map(({ key, xml }) => [key, xml]));
    const printedChildren = children.map(([key, child]) =>
      childrenByKey.get(key) === child ? withIdOf(notedXml.get(key), this.applyAt(child, `${path}/${key}`)) : child,
    );
    return { ...canonical, attributes, children: printedChildren };
  }

  /**
   * Returns the note for the element at `path`, or undefined. Sections are independent of each other, so filling one
   * that the original omitted keeps the rest of the note.
   */
  private noteAt(path: string, childrenByKey: ReadonlyMap<string, XmlElement>): XmlNote | undefined {
    const note = this.byPath.get(lookupKey(path));
    if (path !== "" || !note?.without) return note;
    return { ...note, without: note.without.filter((omitted) => isUnchanged(omitted, childrenByKey)) };
  }
}

/**
 * Returns the element with the id of `originalXml`, if that has one. A set that was empty in the original, and is
 * therefore only in the notes, keeps its id when it gets values.
 */
function withIdOf(originalXml: string | undefined, element: XmlElement): XmlElement {
  const id = parseElement(originalXml)?.attributes.id;
  return id === undefined ? element : { ...element, attributes: { ...element.attributes, id } };
}

function isUnchanged(omitted: { key: string; xml: string }, childrenByKey: ReadonlyMap<string, XmlElement>): boolean {
  const child = childrenByKey.get(omitted.key);
  return child !== undefined && printXmlFlat(child) === omitted.xml;
}

/**
 * Returns whether a note still applies. It does if the children that the original omitted are unchanged and, for an
 * `id-ref`, none were added.
 */
function stillApplies(
  { attributes = [], without = [] }: XmlNote,
  childrenByKey: ReadonlyMap<string, XmlElement>,
): boolean {
  const areOmittedUnchanged = without.every((omitted) => isUnchanged(omitted, childrenByKey));
  const isReference = attributes.some(({ name, written }) => name === "id-ref" && written !== undefined);
  return areOmittedUnchanged && (!isReference || childrenByKey.size === without.length);
}

/** Compares two elements, ignoring their ids. */
function equalIgnoringIds(left: XmlElement, right: XmlElement): boolean {
  const { id: _, ...attributes } = left.attributes;
  const { id: __, ...rightAttributes } = right.attributes;
  const names =
    left.tag === "nvpair" ? ["value"] : [...new Set([...Object.keys(attributes), ...Object.keys(rightAttributes)])];
  return (
    names.every((name) => attributes[name] === rightAttributes[name]) &&
    left.children.length === right.children.length &&
    left.children.every((child, index) => equalIgnoringIds(child, right.children[index] as XmlElement))
  );
}

function applyNote(canonical: XmlElement, childrenByKey: ReadonlyMap<string, XmlElement>, note: XmlNote) {
  const without = new Set(note.without?.map(({ key }) => key));
  const kept = [...childrenByKey].filter(([key]) => !without.has(key));
  return {
    attributes: restoreAttributes(canonical, note),
    children: note.children ? withModelOrder(restoreOrder(kept, note.children), kept) : kept,
  };
}

function restoreAttributes(canonical: XmlElement, { attributes = [] }: XmlNote): XmlElement["attributes"] {
  const result: Record<string, string> = { ...canonical.attributes };
  for (const { name, ours, written } of attributes) {
    if (canonical.attributes[name] !== ours) continue;
    if (written === undefined) delete result[name];
    else result[name] = written;
  }
  return result;
}

/** Restores the original order. A child that was added since stays after its canonical predecessor. */
function restoreOrder(kept: readonly KeyedElement[], originalOrder: NonNullable<XmlNote["children"]>): KeyedElement[] {
  const byKey = new Map(kept);
  const originalKeys = new Set(originalOrder.map(({ key }) => key));
  const addedByPredecessor = new Map<string | undefined, KeyedElement[]>();
  let predecessor: string | undefined;
  for (const entry of kept) {
    if (originalKeys.has(entry[0])) predecessor = entry[0];
    else addedByPredecessor.set(predecessor, [...(addedByPredecessor.get(predecessor) ?? []), entry]);
  }
  const result = [...(addedByPredecessor.get(undefined) ?? [])];
  for (const { key, xml } of originalOrder) {
    // The duplicate of a deleted parameter must not take its place.
    const isOrphan = /^nvpair .*~\d+$/.test(key) && !byKey.has(key.replace(/~\d+$/, ""));
    const child = byKey.get(key) ?? (isOrphan ? undefined : parseElement(xml));
    if (child) result.push([key, child]);
    result.push(...(addedByPredecessor.get(key) ?? []));
  }
  return result;
}

type KeyedElement = readonly [string, XmlElement];

/**
 * Returns the restored elements, with those of each kind in the model's order. Where the model has an order of its own,
 * as for the members of a group, that order wins. The notes then only decide how elements of different kinds are
 * interleaved.
 */
function withModelOrder(restored: readonly KeyedElement[], canonical: readonly KeyedElement[]): KeyedElement[] {
  const kindOf = ({ tag }: XmlElement) => (tag === "group" || tag === "clone" ? "primitive" : tag);
  const queues = new Map<string, KeyedElement[]>();
  const ordered = new Set<XmlElement>();
  for (const entry of [...canonical].reverse()) {
    const kind = kindOf(entry[1]);
    if (kind === "nvpair" || kind === "node") continue;
    if (!queues.has(kind)) queues.set(kind, []);
    queues.get(kind)?.push(entry);
    ordered.add(entry[1]);
  }
  return restored.map((entry) => (ordered.has(entry[1]) && queues.get(kindOf(entry[1]))?.pop()) || entry);
}

function parseElement(xml: string | undefined): XmlElement | undefined {
  const result = xml === undefined ? undefined : readXml(xml);
  return result?.kind === "ok" ? result.root : undefined;
}
