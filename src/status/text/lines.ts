/**
 * Styled text for status displays. A line is a list of spans with semantic styles, which are mapped to colours only on
 * output, so every display also has a plain form.
 *
 * Much of the text comes from agents and peers. Control characters are escaped on output, so that such text cannot
 * move the cursor or forge a line.
 */
import { printable } from "../../core/model/printable.js";

export type Style = "heading" | "good" | "warning" | "bad" | "quiet";

export interface Span {
  readonly text: string;
  readonly style?: Style;
}

export type Line = readonly Span[];

export function line(...parts: readonly (string | Span)[]): Line {
  return parts.map((part) => (typeof part === "string" ? { text: part } : part));
}

/** Builds a list item: two spaces per level of depth, then `* `. */
export function item(depth: number, ...parts: readonly (string | Span)[]): Line {
  return line(`${"  ".repeat(depth)}* `, ...parts);
}

export function heading(text: string): Line {
  return line(styled(text, "heading"));
}

/** Returns a heading with its items, or nothing if there are none. */
export function section(title: string, items: readonly Line[]): Line[] {
  return items.length > 0 ? [heading(title), ...items] : [];
}

/** Puts lines under the name of their node, if there are any. */
export function nodeItem(name: string, lines: readonly Line[]): Line[] {
  return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
}

export function styled(text: string, style: Style): Span {
  return { text, style };
}

const BLANK: Line = [];

export function plainText(content: Line): string {
  return content.map((span) => printable(span.text)).join("");
}

/** Renders a line with ANSI colour codes (ECMA-48 SGR). */
export function colouredText(content: Line): string {
  return content
    .map(({ text, style }) => (style ? `${SGR[style]}${printable(text)}\u001b[0m` : printable(text)))
    .join("");
}

const SGR: Readonly<Record<Style, string>> = {
  heading: "\u001b[1m",
  good: "\u001b[32m",
  warning: "\u001b[33m",
  bad: "\u001b[31m",
  quiet: "\u001b[36m",
};

/** Joins the non-empty sections with blank lines. */
export function joinSections(sections: readonly (readonly Line[])[]): readonly Line[] {
  const nonEmpty = sections.filter((lines) => lines.length > 0);
  return nonEmpty.flatMap((lines, index) => (index === 0 ? lines : [BLANK, ...lines]));
}

/** Formats a count with a regular noun: `1 node`, `2 nodes`. */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

export function underlined(title: string): string[] {
  return [title, "-".repeat(title.length)];
}
