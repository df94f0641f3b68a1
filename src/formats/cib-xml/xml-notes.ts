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
    const [ours, written] = [canonical.attributes[name], original.attributes[name]];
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
  return notes.length === 0 ? root : new NoteApplier(notes).apply(root);
}

class NoteApplier {
  private readonly byPath: ReadonlyMap<string, XmlNote>;
  /** Canonical elements by the id under which they are printed. */
  private readonly canonicalById = new Map<string, XmlElement>();
  /** Elements that were written as `id-ref`. A reference is kept only while it is still equal to its target. */
  private readonly references: { readonly canonical: XmlElement; readonly path: string; readonly to: string }[] = [];
  private readonly staleReferencePaths = new Set<string>();

  constructor(notes: readonly XmlNote[]) {
    this.byPath = new Map(notes.map((note) => [note.path, note]));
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
    const note = this.byPath.get(path);
    const restored =
      note && !this.staleReferencePaths.has(path) && stillApplies(note, childrenByKey)
        ? applyNote(canonical, childrenByKey, note)
        : undefined;
    const { attributes, children } = restored ?? { attributes: canonical.attributes, children: [...childrenByKey] };
    const { id, "id-ref": to } = attributes;
    if (id !== undefined) this.canonicalById.set(id, canonical);
    if (to !== undefined) this.references.push({ canonical, path, to });
    const printedChildren = children.map(([key, child]) =>
      childrenByKey.get(key) === child ? this.applyAt(child, `${path}/${key}`) : child,
    );
    return { ...canonical, attributes, children: printedChildren };
  }
}

/** A note applies if the children that the original omitted are unchanged and, for an `id-ref`, none were added. */
function stillApplies(
  { attributes = [], without = [] }: XmlNote,
  childrenByKey: ReadonlyMap<string, XmlElement>,
): boolean {
  const areOmittedUnchanged = without.every(({ key, xml }) => {
    const child = childrenByKey.get(key);
    return child !== undefined && printXmlFlat(child) === xml;
  });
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
    children: note.children ? restoreOrder(kept, note.children) : kept,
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
function restoreOrder(
  kept: readonly (readonly [string, XmlElement])[],
  originalOrder: NonNullable<XmlNote["children"]>,
): (readonly [string, XmlElement])[] {
  const byKey = new Map(kept);
  const originalKeys = new Set(originalOrder.map(({ key }) => key));
  const addedByPredecessor = new Map<string | undefined, (readonly [string, XmlElement])[]>();
  let predecessor: string | undefined;
  for (const entry of kept) {
    if (originalKeys.has(entry[0])) predecessor = entry[0];
    else addedByPredecessor.set(predecessor, [...(addedByPredecessor.get(predecessor) ?? []), entry]);
  }
  const result = [...(addedByPredecessor.get(undefined) ?? [])];
  for (const { key, xml } of originalOrder) {
    const child = byKey.get(key) ?? parseElement(xml);
    if (child) result.push([key, child]);
    result.push(...(addedByPredecessor.get(key) ?? []));
  }
  return result;
}

function parseElement(xml: string | undefined): XmlElement | undefined {
  const result = xml === undefined ? undefined : readXml(xml);
  return result?.kind === "ok" ? result.root : undefined;
}
