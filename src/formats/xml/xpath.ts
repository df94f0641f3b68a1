/** Evaluates XPath 1.0 on an element tree. The libraries are large, so commands import this module on demand. */
import { DOMImplementation, type Element, type Node } from "@xmldom/xmldom";
import xpath from "xpath";
import type { XmlElement } from "./element.js";
import type { Address } from "./tree.js";

type XPathResult =
  | { readonly kind: "ok"; readonly matches: readonly Address[] }
  | { readonly kind: "error"; readonly message: string };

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
    const result: unknown = xpath.select(expression, document as never);
    if (!Array.isArray(result)) return { kind: "error", message: "it yields a value instead of elements" };
    const elements = result.map((node) => node.ownerElement ?? node.documentElement ?? node);
    return { kind: "ok", matches: [...new Set(elements)].map((node) => addresses.get(node) as Address) };
  } catch (error) {
    return { kind: "error", message: error instanceof Error ? error.message : String(error) };
  }
}
