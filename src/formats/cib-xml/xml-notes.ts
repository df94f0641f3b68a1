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
  written: XmlElement,
  ours: XmlElement,
  resolve: (element: XmlElement) => XmlElement,
): readonly XmlNote[] {
  const notes: XmlNote[] = [];
  const compare = (original: XmlElement, canonical: XmlElement, path: string): void => {
    const before = keyedChildren(canonical.children);
    const after = keyedChildren(original.children, resolve);
    const note = { path, ...attributeNotes(original, canonical), ...childNotes(after, before) };
    if (note.attributes ?? note.children ?? note.without) notes.push(note);
    for (const [key, child] of after) {
      const same = before.get(key);
      if (same) compare(child, same, `${path}/${key}`);
    }
  };
  compare(written, ours, "");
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
  after: ReadonlyMap<string, XmlElement>,
  before: ReadonlyMap<string, XmlElement>,
): Pick<XmlNote, "children" | "without"> {
  const without = [...before].flatMap(([key, child]) => (after.has(key) ? [] : [{ key, xml: printXmlFlat(child) }]));
  const common = [...before.keys()].filter((key) => after.has(key));
  const isSameOrder = common.length === after.size && [...after.keys()].every((key, index) => key === common[index]);
  const children = [...after].map(([key, child]) => (before.has(key) ? { key } : { key, xml: printXmlFlat(child) }));
  return { ...(isSameOrder ? {} : { children }), ...(without.length > 0 ? { without } : {}) };
}

export function applyNotes(root: XmlElement, notes: readonly XmlNote[]): XmlElement {
  return notes.length === 0 ? root : new NoteApplier(notes).apply(root);
}

class NoteApplier {
  private readonly byPath: ReadonlyMap<string, XmlNote>;
  /** Canonical elements by the id under which they are printed. */
  private readonly canonicalById = new Map<string, XmlElement>();
  /** Elements that were written as `id-ref`. A reference is kept only while it is still equal to its target. */
  private readonly references: { readonly canonical: XmlElement; readonly path: string; readonly to: string }[] = [];
  private readonly broken = new Set<string>();

  constructor(notes: readonly XmlNote[]) {
    this.byPath = new Map(notes.map((note) => [note.path, note]));
  }

  apply(root: XmlElement): XmlElement {
    const first = this.applyAt(root, "");
    for (const { canonical, path, to } of this.references) {
      const target = this.canonicalById.get(to);
      if (!target || !equalIgnoringIds(canonical, target)) this.broken.add(path);
    }
    return this.broken.size === 0 ? first : this.applyAt(root, "");
  }

  private applyAt(canonical: XmlElement, path: string): XmlElement {
    const keys = keyedChildren(canonical.children);
    const note = this.byPath.get(path);
    const noted =
      note && !this.broken.has(path) && stillApplies(note, keys) ? applyNote(canonical, keys, note) : undefined;
    const { attributes, children } = noted ?? { attributes: canonical.attributes, children: [...keys] };
    const { id, "id-ref": to } = attributes;
    if (id !== undefined) this.canonicalById.set(id, canonical);
    if (to !== undefined) this.references.push({ canonical, path, to });
    const printedChildren = children.map(([key, child]) =>
      keys.get(key) === child ? this.applyAt(child, `${path}/${key}`) : child,
    );
    return { ...canonical, attributes, children: printedChildren };
  }
}

/** A note applies if the children that the original omitted are unchanged and, for an `id-ref`, none were added. */
function stillApplies({ attributes = [], without = [] }: XmlNote, keys: ReadonlyMap<string, XmlElement>): boolean {
  const same = without.every(({ key, xml }) => {
    const child = keys.get(key);
    return child !== undefined && printXmlFlat(child) === xml;
  });
  const refers = attributes.some(({ name, written }) => name === "id-ref" && written !== undefined);
  return same && (!refers || keys.size === without.length);
}

/** Compares two elements, ignoring their ids. */
function equalIgnoringIds(one: XmlElement, other: XmlElement): boolean {
  const { id: _, ...attributes } = one.attributes;
  const { id: __, ...others } = other.attributes;
  const names = one.tag === "nvpair" ? ["value"] : [...new Set([...Object.keys(attributes), ...Object.keys(others)])];
  return (
    names.every((name) => attributes[name] === others[name]) &&
    one.children.length === other.children.length &&
    one.children.every((child, index) => equalIgnoringIds(child, other.children[index] as XmlElement))
  );
}

function applyNote(canonical: XmlElement, keys: ReadonlyMap<string, XmlElement>, note: XmlNote) {
  const without = new Set(note.without?.map(({ key }) => key));
  const kept = [...keys].filter(([key]) => !without.has(key));
  return {
    attributes: writtenAttributes(canonical, note),
    children: note.children ? restoreOrder(kept, note.children) : kept,
  };
}

function writtenAttributes(canonical: XmlElement, { attributes = [] }: XmlNote): XmlElement["attributes"] {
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
  noted: NonNullable<XmlNote["children"]>,
): (readonly [string, XmlElement])[] {
  const byKey = new Map(kept);
  const known = new Set(noted.map(({ key }) => key));
  const added = new Map<string | undefined, (readonly [string, XmlElement])[]>();
  let before: string | undefined;
  for (const entry of kept) {
    if (known.has(entry[0])) before = entry[0];
    else added.set(before, [...(added.get(before) ?? []), entry]);
  }
  const result = [...(added.get(undefined) ?? [])];
  for (const { key, xml } of noted) {
    const child = byKey.get(key) ?? parseElement(xml);
    if (child) result.push([key, child]);
    result.push(...(added.get(key) ?? []));
  }
  return result;
}

function parseElement(xml: string | undefined): XmlElement | undefined {
  const result = xml === undefined ? undefined : readXml(xml);
  return result?.kind === "ok" ? result.root : undefined;
}
