/**
 * Lays out one frame of the live screen: the header, the tables or a page, and the key bar. A frame has exactly the
 * size of the terminal, and all its text is sanitized.
 */

import { shellLine } from "../core/model/shell.js";
import { headerLines } from "./header.js";
import type { LiveModel, Page } from "./model.js";
import { pageContent } from "./pages.js";
import { MARGIN } from "./table.js";
import { tableRows } from "./tables-view.js";
import { fit, justify, type Line, lineWidth, type Row, span } from "./text.js";

/** Returns all rows of the screen. `now` is in milliseconds since the epoch. */
export function renderFrame(model: LiveModel, now: number): readonly Row[] {
  const { connection, page, rows, columns } = model;
  const header = headerLines(model, heightAboveFooter(model), now).map((spans) => ({ spans }));
  const footer = rows > 1 ? footerLines(model).slice(1 - rows) : [];
  const height = bodyHeight(model, now);
  // Ages stop with the data that they describe.
  const dataTime = connection.kind === "lost" ? connection.since : now;
  const tables = () => (model.cluster ? tableRows(model, height, dataTime) : []);
  const body = page ? pageRows(page, model, height, dataTime) : tables();
  const isStale = connection.kind === "lost" && page?.kind !== "help";
  const padded = Array.from({ length: height }, (_, index) => body[index] ?? { spans: [] });
  const upper = [...header, ...(isStale ? padded.map(markStale) : padded)].slice(0, rows - footer.length);
  return [...upper, ...footer.map((spans) => ({ spans }))].map((row) => ({ ...row, spans: fit(row.spans, columns) }));
}

export function bodyHeight(model: LiveModel, now: number): number {
  const height = heightAboveFooter(model);
  return Math.max(0, height - headerLines(model, height, now).length);
}

function heightAboveFooter(model: LiveModel): number {
  return Math.max(0, model.rows - footerLines(model).length);
}

/** Returns the greatest useful scroll position of a page. */
export function lastPageTop(page: Page, model: LiveModel, now: number): number {
  const [, lines] = pageContent(page, model, model.columns - MARGIN, now);
  return Math.max(0, lines.length - (bodyHeight(model, now) - 1));
}

/**
 * Returns the row dimmed, with `?` in place of the symbol for health. Stale data must not look healthy, with or without
 * colour.
 */
function markStale({ spans }: Row): Row {
  return {
    spans: spans.map(({ text, style }) => span(text.replace(/^● /, "? "), style === "columns" ? style : "quiet")),
  };
}

function pageRows(page: Page, model: LiveModel, height: number, now: number): Row[] {
  const [title, lines] = pageContent(page, model, model.columns - MARGIN, now);
  const rows = Math.max(0, height - 1);
  const top = Math.min(page.top, Math.max(0, lines.length - rows));
  const position = lines.length > rows ? ` ${top + 1}-${top + rows}/${lines.length}` : "";
  return [
    { spans: justify([span(` ${title}`, "columns")], [span(position, "columns")], model.columns, "columns") },
    ...lines.slice(top, top + rows).map((line) => ({ spans: [span(" "), ...line] })),
  ];
}

function footerLines(model: LiveModel): Line[] {
  const { mode, columns } = model;
  switch (mode.kind) {
    case "choose":
      return [
        fit([span(" ACTIONS", "columns")], columns, "columns"),
        ...mode.actions.map((command, index) => [span(` ${index + 1}`, "key"), span(`  crm ${shellLine(command)}`)]),
        [span(` Press 1 to ${mode.actions.length} to choose; any other key cancels`, "heading")],
      ];
    case "confirm":
      return [[span(` crm ${shellLine(mode.action)} (y/n)? `, "badge-warning")]];
    case "filter":
      return [[span(" /", "key"), span(`${model.filter}_`, "heading")]];
    default:
      return [model.notice ? [span(` ${model.notice}`, "warning")] : keyBar(model)];
  }
}

type Hint = readonly [key: string, label: string];

/** Drops hints from the end of the list until the rest fit. Help and quit always stay. */
function keyBar(model: LiveModel): Line {
  const filters = [model.onlyProblems ? "only problems" : "", model.filter && `/${model.filter}`].filter(Boolean);
  const prefix = filters.length > 0 && !model.page ? [span(` ${filters.join(" ")} `, "badge-warning")] : [];
  const hints = keyHints(model, filters.length > 0);
  for (let count = hints.length; ; count--) {
    const shown: Hint[] = [...hints.slice(0, count), ["?", "help"], ["q", "quit"]];
    const line = [...prefix, ...shown.flatMap(([key, label]) => [span(` ${key}`, "key"), span(` ${label} `)])];
    if (count === 0 || lineWidth(line) <= model.columns) return line;
  }
}

function keyHints({ page }: LiveModel, isFiltered: boolean): Hint[] {
  if (page?.kind === "status") return [["v", "tables"]];
  if (page)
    return [["Esc", "back"], ...(/^(service|node|resource|server) /.test(page.id) ? [["a", "actions"] as const] : [])];
  return [
    ...(isFiltered ? [["Esc", "clear"] as const] : []),
    ["Enter", "details"],
    ["a", "actions"],
    ["/", "filter"],
    ["p", "problems"],
    ["Tab", "next"],
    ["w", "warnings"],
    ["v", "text view"],
  ];
}
