/** An element whose attributes are given as what they are; those without a value are left out. */
import { element, type XmlElement } from "../../formats/cib-xml/xml-element.js";

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

export function xml(tag: string, attributes: Attributes, children: readonly XmlElement[] = []): XmlElement {
  const given = Object.entries(attributes).filter(([, value]) => value !== undefined);
  return element(tag, Object.fromEntries(given.map(([name, value]) => [name, String(value)])), children);
}
