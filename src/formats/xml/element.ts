/** The XML element tree that the reader returns and the printer takes. */
import type { Values } from "../../core/cib/configuration.js";
import type { Position } from "../common/problem.js";

export interface XmlElement {
  readonly tag: string;
  readonly attributes: Values;
  readonly children: readonly XmlElement[];
  /** Offset of the start tag in the source text; -1 for an element that was built in memory. */
  readonly offset: number;
  /** Text content. Printed only if the element has no children. */
  readonly text?: string;
}

/** The tag of a comment, whose content is in `text`. The reader returns comments only on request. */
export const COMMENT_TAG = "#comment";

/** Builds an element. Attributes that are undefined are omitted. */
export function element(
  tag: string,
  attributes: Readonly<Record<string, string | number | boolean | undefined>> = {},
  children: readonly XmlElement[] = [],
  offset = -1,
): XmlElement {
  const values: Record<string, string> = {};
  for (const [name, value] of Object.entries(attributes)) if (value !== undefined) values[name] = String(value);
  return { tag, attributes: values, children, offset };
}

/** Returns a list of one element without attributes, or an empty list if it would have no children. */
export function optionalElement(tag: string, children: readonly XmlElement[]): XmlElement[] {
  return children.length > 0 ? [element(tag, {}, children)] : [];
}

export function textElement(tag: string, text: string, attributes: Values = {}): XmlElement {
  return { ...element(tag, attributes), text };
}

export function childOf(parent: XmlElement | undefined, tag: string): XmlElement | undefined {
  return parent?.children.find((child) => child.tag === tag);
}

export function childrenOf(parent: XmlElement | undefined, tag: string): readonly XmlElement[] {
  return parent?.children.filter((child) => child.tag === tag) ?? [];
}

/** Converts offsets in a text to line and column. */
export class LineTable {
  private readonly lineStarts: number[] = [0];

  constructor(text: string) {
    for (let newline = text.indexOf("\n"); newline >= 0; newline = text.indexOf("\n", newline + 1))
      this.lineStarts.push(newline + 1);
  }

  position(offset: number): Position {
    let low = 0;
    let high = this.lineStarts.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if ((this.lineStarts[middle] as number) <= offset) low = middle;
      else high = middle;
    }
    return { line: low + 1, column: Math.max(0, offset - (this.lineStarts[low] as number)) + 1 };
  }
}
