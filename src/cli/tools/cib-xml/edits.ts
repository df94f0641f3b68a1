/**
 * The edits of cibadmin, as pure functions from a CIB to a CIB. `scope` is the element to which an edit is limited.
 * The rules come from cibadmin(8) and from running cibadmin 2.1 on files.
 */
import { element, type XmlElement } from "../../../formats/xml/element.js";
import { type Address, elementAt, findElement, removeAt, updateAt, withChild } from "../../../formats/xml/tree.js";
import { alreadyExists, CommandError, noSuchObject } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/** Adds `input` to the scope. If `input` is the scope's own element, such as `<resources>`, adds its children. */
export function createElement(cib: XmlElement, scope: Address, input: XmlElement): XmlElement {
  return updateAt(cib, scope, (section) =>
    (input.tag === section.tag ? input.children : [input]).reduce((parent, child) => {
      if (!parent.children.some(isSameObject(child))) return withChild(parent, child);
      throw alreadyExists(`${describe(child)} already exists; use --modify or --replace`);
    }, section),
  );
}

/** Merges `input` into the element with the same tag and id. `allowCreate` adds a missing one to the scope. */
export function modifyElement(cib: XmlElement, scope: Address, input: XmlElement, allowCreate: boolean): XmlElement {
  const address = findTarget(cib, scope, input);
  if (address) return updateAt(cib, address, (target) => merge(target, input));
  if (allowCreate) return updateAt(cib, scope, (section) => withChild(section, merge(element(input.tag), input)));
  throw noSuchObject(`${describe(input)} does not exist; add --allow-create and --scope to create it`);
}

/** Replaces the element that has the tag and id of `input`. */
export function replaceElement(cib: XmlElement, scope: Address, input: XmlElement): XmlElement {
  const address = findTarget(cib, scope, input);
  if (!address) throw noSuchObject(`${describe(input)} does not exist; use --create`);
  return updateAt(cib, address, () => input);
}

/**
 * Deletes the first element that has the tag and all attributes of `input`, if there is one. If `input` is the scope's
 * own element, does so for each of its children.
 */
export function deleteElement(cib: XmlElement, scope: Address, input: XmlElement): XmlElement {
  const patterns = input.tag === elementAt(cib, scope).tag ? input.children : [input];
  return patterns.reduce((root, pattern) => {
    const section = elementAt(root, scope);
    const matches = (candidate: XmlElement) =>
      candidate !== section &&
      candidate.tag === pattern.tag &&
      Object.entries(pattern.attributes).every(([name, value]) => candidate.attributes[name] === value);
    const address = findElement(root, scope, matches);
    return address ? removeAt(root, address) : root;
  }, cib);
}

/** Returns the CIB without the elements at `addresses`, which must be in document order. */
export function deleteAddresses(cib: XmlElement, addresses: readonly Address[]): XmlElement {
  if (addresses.some((address) => address.length === 0))
    throw new CommandError(ExitCode.internal, "the <cib> element cannot be deleted; use --erase");
  return addresses.reduceRight(removeAt, cib);
}

/**
 * Returns the address of the element in `scope` that `input` stands for, if any. An input without an id also matches
 * the scope itself, so that an XPath can select the target.
 */
function findTarget(cib: XmlElement, scope: Address, input: XmlElement): Address | undefined {
  if (input.attributes.id === undefined && elementAt(cib, scope).tag === input.tag) return scope;
  return findElement(cib, scope, isSameObject(input));
}

function isSameObject({ tag, attributes: { id } }: XmlElement): (candidate: XmlElement) => boolean {
  return (candidate) => candidate.tag === tag && candidate.attributes.id === id;
}

function merge(target: XmlElement, update: XmlElement): XmlElement {
  const attributes = { ...target.attributes };
  for (const [name, value] of Object.entries(update.attributes))
    attributes[name] = expandIncrement(name, value, target.attributes[name]);
  const children = [...target.children];
  for (const child of update.children) {
    const { id } = child.attributes;
    const index = children.findIndex(
      (each) => each.tag === child.tag && (id === undefined || each.attributes.id === id),
    );
    if (index < 0) children.push(child);
    else children[index] = merge(children[index] as XmlElement, child);
  }
  return { ...target, attributes, children };
}

/** Returns the new value of an attribute. `name="name++"` and `name="name+=5"` add to the current value. */
function expandIncrement(name: string, value: string, current: string | undefined): string {
  const match = value.startsWith(name) ? /^\+(?:\+|=(-?\d+))$/.exec(value.slice(name.length)) : null;
  return match ? String((Number.parseInt(current ?? "", 10) || 0) + Number(match[1] ?? 1)) : value;
}

function describe({ tag, attributes: { id } }: XmlElement): string {
  return id === undefined ? `<${tag}>` : `<${tag} id="${id}">`;
}
