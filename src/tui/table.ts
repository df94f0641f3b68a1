/** Tables whose columns adapt to the width of the terminal. */
import type { Incident } from "../status/incidents/incidents.js";
import type { FileRow, NodeRow, ResourceRow, ServerRow } from "../status/overview/overview.js";
import { fit, formatAge, type Line, lineWidth, type Span, span } from "./text.js";

/** The object that a selectable row stands for. */
export type Target =
  | { readonly kind: "node"; readonly node: NodeRow }
  | { readonly kind: "resource"; readonly resource: ResourceRow }
  | { readonly kind: "server"; readonly server: ServerRow }
  | { readonly kind: "file"; readonly file: FileRow }
  | { readonly kind: "incident"; readonly incident: Incident };

/** A number is a time in milliseconds since the epoch, which is shown as an age. */
export type Cell = Line | number;

export interface Item {
  /** Unique on the screen, and stable across updates. */
  readonly key: string;
  readonly target: Target;
  readonly cells: readonly Cell[];
  readonly hasProblem: boolean;
}

export interface Column {
  readonly title: string;
  /**
   * 0 is essential, and higher ranks are dropped first. A column of rank OPTIONAL or higher is dropped before other
   * columns are truncated.
   */
  readonly rank: number;
  /** Truncation stops at this width. */
  readonly min?: number;
}

export const OPTIONAL = 10;
const AGE_WIDTH = 4;
/** The column of the selection marker. */
export const MARGIN = 1;

export interface Table {
  readonly name: "services" | "nodes" | "resources" | "checks" | "backends" | "files" | "incidents";
  readonly columns: readonly Column[];
  readonly items: readonly Item[];
  /** The width that each column needs, or 0 if all its cells are empty. */
  readonly widths: readonly number[];
}

export function buildTable(name: Table["name"], columns: readonly Column[], items: readonly Item[]): Table {
  const cellWidth = (cell: Cell = []) => (typeof cell === "number" ? AGE_WIDTH : lineWidth(cell));
  const widths = columns.map(({ title }, index) => {
    const widest = items.reduce((width, { cells }) => Math.max(width, cellWidth(cells[index])), 0);
    return widest === 0 ? 0 : Math.max(widest, title.length);
  });
  return { name, columns, items, widths };
}

/** Returns the width of each column, including the gap that follows it. A dropped column has width 0. */
export function layOutColumns({ columns, widths: natural }: Table, terminalWidth: number): number[] {
  const gap = terminalWidth >= 110 ? 3 : 2;
  const minimum = natural.map((width, index) => Math.min(width, columns[index]?.min ?? width));
  const shown = new Set(natural.flatMap((width, index) => (width > 0 ? index : [])));
  const rank = (index: number) => columns[index]?.rank ?? 0;
  const excess = (widthOf: (index: number) => number | undefined) =>
    [...shown].reduce((sum, index) => sum + (widthOf(index) ?? 0) + gap, MARGIN - gap) - terminalWidth;
  for (const index of [...shown].sort((a, b) => rank(b) - rank(a))) {
    const needed = (other: number) => (rank(index) >= OPTIONAL && rank(other) < OPTIONAL ? natural : minimum)[other];
    if (rank(index) > 0 && excess(needed) > 0) shown.delete(index);
  }
  const widths = [...natural];
  for (const index of [...shown].sort((a, b) => rank(b) - rank(a) || a - b)) {
    const over = excess((other) => widths[other]);
    if (over > 0) widths[index] = Math.max(minimum[index] ?? 0, (widths[index] ?? 0) - over);
  }
  return widths.map((width, index) => (shown.has(index) ? width + gap : 0));
}

/** Renders cells in the columns of `layOutColumns`. */
export function cellSpans(cells: readonly Cell[], layout: readonly number[], now: number): Span[] {
  const spans = layout.flatMap((width, index) => {
    const cell = cells[index] ?? [];
    const content = typeof cell === "number" ? [span(formatAge(now - cell))] : cell;
    return width === 0 ? [] : [...fit(content, width - 2), span("  ")];
  });
  while (spans.at(-1)?.text.trim() === "") spans.pop();
  return spans;
}
