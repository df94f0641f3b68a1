/** Evaluates XPath 1.0 on an element tree. The libraries are large, so commands import this module on demand. */
import { Attr, DOMImplementation, type Element, type Node } from "@xmldom/xmldom";
import xpath from "xpath";
import { errorMessage } from "../../core/model/invariant.js";
import type { XmlElement } from "./element.js";
import type { Address } from "./tree.js";

type XPathResult =
  { readonly kind: "ok"; readonly matches: readonly Address[] } | { readonly kind: "error"; readonly message: string };

/** Returns the matches in document order. An attribute stands for its element, and the document for the root. */
export function selectElements(root: XmlElement, expression: string): XPathResult {
  const document = new DOMImplementation().createDocument(null, "");
  const addresses = new Map<unknown, Address>();
  const append = (parent: Node, element: XmlElement, address: Address): void => {
    const node: Element = document.createElement(element.tag);
    for (const [name, value] of Object.entries(element.attributes)) node.setAttribute(name, value);
    parent.appendChild(node);
    addresses.set(node, address);
    for (const [index, child] of element.children.entries()) append(node, child, [...address, index]);
  };
  append(document, root, []);
  try {
    // The library's own sorting takes quadratic time. `addresses` is in document order already.
    const nodeSet: unknown = xpath.parse(expression).evaluateNodeSet({ node: document as never });
    const nodes = (nodeSet as { toUnsortedArray(): unknown[] }).toUnsortedArray();
    const selected = new Set(nodes.map((node) => (node === document ? document.documentElement : ownerOf(node))));
    return { kind: "ok", matches: [...addresses].flatMap(([node, address]) => (selected.has(node) ? [address] : [])) };
  } catch (error) {
    return { kind: "error", message: errorMessage(error) };
  }
}

function ownerOf(node: unknown): unknown {
  return node instanceof Attr ? node.ownerElement : node;
}
