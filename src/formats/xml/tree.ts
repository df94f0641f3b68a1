/** Searches and edits of an immutable XML tree. Edits return a new root and share unchanged subtrees. */
import type { XmlElement } from "./element.js";

/** The position of an element: the child index at each level below the root. The root's address is empty. */
export type Address = readonly number[];

/** Returns the elements from the root down to `address`, inclusive. */
function ancestry(root: XmlElement, address: Address): readonly XmlElement[] {
  const chain = [root];
  for (const index of address) chain.push(chain.at(-1)?.children[index] as XmlElement);
  return chain;
}

export function elementAt(root: XmlElement, address: Address): XmlElement {
  return ancestry(root, address).at(-1) as XmlElement;
}

/**
 * Returns the address of the first matching element in document order, among the one at `start` and its descendants.
 */
export function findElement(
  root: XmlElement,
  start: Address,
  matches: (element: XmlElement) => boolean,
): Address | undefined {
  const search = (element: XmlElement): Address | undefined => {
    if (matches(element)) return [];
    for (const [index, child] of element.children.entries()) {
      const below = search(child);
      if (below) return [index, ...below];
    }
    return undefined;
  };
  const found = search(elementAt(root, start));
  return found && [...start, ...found];
}

export function updateAt(root: XmlElement, address: Address, update: (element: XmlElement) => XmlElement): XmlElement {
  const [index, ...rest] = address;
  if (index === undefined) return update(root);
  const children = [...root.children];
  children[index] = updateAt(children[index] as XmlElement, rest, update);
  return { ...root, children };
}

/** Removes an element other than the root. */
export function removeAt(root: XmlElement, address: Address): XmlElement {
  return updateAt(root, address.slice(0, -1), (parent) => ({
    ...parent,
    children: parent.children.filter((_, index) => index !== address.at(-1)),
  }));
}

export function withChild(parent: XmlElement, child: XmlElement): XmlElement {
  return { ...parent, children: [...parent.children, child] };
}

/** Returns one step of a path, such as `/primitive[@id='vip']`. */
export function pathStep({ tag, attributes: { id } }: XmlElement): string {
  return id === undefined ? `/${tag}` : `/${tag}[@id='${id}']`;
}

/** Returns the absolute path of an element, as in patches and in the output of `cibadmin --node-path`. */
export function pathOf(root: XmlElement, address: Address): string {
  return ancestry(root, address).map(pathStep).join("");
}

/** Compares two trees. The order of elements matters, and the order of attributes does not. */
export function isSameXml(left: XmlElement | undefined, right: XmlElement | undefined): boolean {
  if (left === right) return true;
  if (!left || !right || left.tag !== right.tag || left.children.length !== right.children.length) return false;
  const names = Object.keys(left.attributes);
  return (
    names.length === Object.keys(right.attributes).length &&
    names.every((name) => left.attributes[name] === right.attributes[name]) &&
    left.children.every((child, index) => isSameXml(child, right.children[index]))
  );
}
