/**
 * Lays out one frame of the live screen: a header with the cluster's health, the body, a pane with the journal or
 * details, and a status bar. A frame has exactly as many lines as the terminal has rows, and none is too wide.
 */
import { formatVersion } from "../core/cib/revision.js";
import type { Health } from "../status/health.js";
import type { StatusModel } from "../status/model.js";
import { formatTime } from "../status/text/date.js";
import {
  BLANK,
  heading,
  type Line,
  line,
  plainText,
  printable,
  type Span,
  type Style,
  styled,
} from "../status/text/lines.js";
import { KEY_BINDINGS } from "./help.js";
import type { Connection, LiveModel, Mode } from "./model.js";

/** The journal pane is hidden on terminals with fewer rows. */
const MIN_ROWS_FOR_JOURNAL = 20;
const JOURNAL_ROWS = 4;

/** `now` is in milliseconds since the epoch. */
export function renderFrame(model: LiveModel, now: number): readonly Line[] {
  const header = headerLines(model, now);
  const pane = paneLines(model);
  const rows = Math.max(0, model.rows - 1 - header.length - pane.length);
  const top = Math.min(model.top, Math.max(0, bodyLines(model).length - rows));
  const shown = bodyLines(model).slice(top, top + rows);
  const blank = Array.from({ length: rows - shown.length }, () => BLANK);
  return [...header, ...shown, ...blank, ...pane, statusBar(model, now, top, rows)]
    .slice(-Math.max(1, model.rows))
    .map((content) => fitToWidth(content, model.columns));
}

/** Returns the number of rows available to the body. */
export function bodyRows(model: LiveModel, now: number): number {
  return Math.max(1, model.rows - 1 - headerLines(model, now).length - paneLines(model).length);
}

// ---- header ----

const HEALTH_STYLES: readonly Style[] = ["good", "warning", "bad"];

function headerLines({ status, connection, columns, body }: LiveModel, now: number): Line[] {
  if (connection.kind === "lost") return [...disconnectedLines(connection, status !== undefined, columns, now), BLANK];
  return status ? [healthLine(status, body.health), BLANK] : [line("Connecting to the local cluster daemon...")];
}

/** Shows only OK, WARN or CRIT, because the body lists the problems. */
function healthLine({ state }: StatusModel, { text, exitCode }: Health): Line {
  const { cluster, dc, quorate, quorumNote, revision } = state;
  return line(
    `${cluster}: `,
    styled(text.replace(/:.*/s, ""), HEALTH_STYLES[exitCode] ?? "bad"),
    ", DC ",
    dc === undefined ? styled("NONE", "bad") : dc,
    ", ",
    quorate ? `quorum (${quorumNote})` : styled(`NO QUORUM (${quorumNote})`, "bad"),
    `, revision ${formatVersion(revision.version)}`,
  );
}

function disconnectedLines(
  lost: Extract<Connection, { kind: "lost" }>,
  isStale: boolean,
  columns: number,
  now: number,
): Line[] {
  const seconds = Math.max(0, Math.round((now - lost.since) / 1000));
  const staleNote = isStale ? " The status below is stale." : "";
  return [
    line(styled(`NOT CONNECTED for ${seconds}s, retrying.${staleNote}`, "bad")),
    ...wrapText(lost.why, columns).map((row) => line(styled(row, "bad"))),
  ];
}

// ---- body and panes ----

function bodyLines({ mode, body, selected }: LiveModel): readonly Line[] {
  if (mode.kind === "help")
    return [
      heading("Keys:"),
      ...KEY_BINDINGS.map(([key, description]) => line("  ", styled(key.padEnd(24), "heading"), description)),
    ];
  const selectable = body.selectables[selected];
  if (!selectable) return body.lines;
  return body.lines.map((content, index) =>
    index === selectable.line ? withSelected(content, selectable.span) : content,
  );
}

function withSelected(content: Line, selected: number): Line {
  return content.map((span, index) => (index === selected ? { ...span, style: "selected" } : span));
}

function paneLines({ mode, pane, journal, showsJournal, rows, columns }: LiveModel): Line[] {
  if (mode.kind === "choose") {
    return [
      paneTitle("Actions", columns),
      ...mode.actions.map((command, index) => line(`${index + 1}  crm ${command.join(" ")}`)),
    ];
  }
  if (pane) {
    const height = Math.max(1, Math.floor(rows / 2) - 1);
    const lines = pane.lines.flatMap((content) => wrapLine(content, columns)).slice(pane.top, pane.top + height);
    return [paneTitle(pane.title, columns), ...lines];
  }
  if (!showsJournal || rows < MIN_ROWS_FOR_JOURNAL || journal.length === 0) return [];
  return [paneTitle("Journal", columns), ...journal.slice(-JOURNAL_ROWS)];
}

function paneTitle(title: string, columns: number): Line {
  return line(styled(`-- ${title} `.padEnd(columns, "-"), "quiet"));
}

// ---- status bar ----

function statusBar(model: LiveModel, now: number, top: number, rows: number): Line {
  const prompt = promptText(model.mode);
  if (prompt !== undefined) return line(styled(prompt, "heading"));
  const time = styled(formatTime(now), "quiet");
  if (model.notice) return line(time, styled(`  ${model.notice}`, "warning"));
  const total = bodyLines(model).length;
  const position = total > rows ? `  lines ${top + 1}-${Math.min(total, top + rows)} of ${total}` : "";
  return line(time, styled(`${position}  ?: help  Enter: details  a: actions  q: quit`, "quiet"));
}

function promptText(mode: Mode): string | undefined {
  switch (mode.kind) {
    case "search":
      return `/${mode.text}_`;
    case "choose":
      return `Press 1 to ${mode.actions.length} to choose; any other key cancels`;
    case "confirm":
      return `crm ${mode.action.join(" ")} (y/n)?`;
    default:
      return undefined;
  }
}

// ---- wrapping and truncation ----

/** Wraps text at spaces. A word longer than `columns` is not split. */
function wrapText(text: string, columns: number): string[] {
  const rows: string[] = [];
  for (const word of text.split(" ")) {
    const last = rows.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= columns) rows[rows.length - 1] = `${last} ${word}`;
    else rows.push(word);
  }
  return rows;
}

/** Wraps a line with a hanging indent. */
function wrapLine(content: Line, columns: number): Line[] {
  const text = plainText(content);
  if (text.length <= columns) return [content];
  const indent = /^[ *]*/.exec(text)?.[0].length ?? 0;
  const [first = "", ...continuation] = wrapText(text.slice(indent), Math.max(1, columns - indent));
  return [line(text.slice(0, indent) + first), ...continuation.map((row) => line(" ".repeat(indent) + row))];
}

const TAB_STOP = 8;

/** Expands tabs and truncates the line, so that it occupies exactly one row. */
function fitToWidth(content: Line, columns: number): Line {
  let column = 0;
  return content.flatMap((span): Span[] => {
    const characters = [...expandTabs(printable(span.text), column)].slice(0, Math.max(0, columns - column));
    column += characters.length;
    return characters.length > 0 ? [{ ...span, text: characters.join("") }] : [];
  });
}

function expandTabs(text: string, startColumn: number): string {
  let column = startColumn;
  let expanded = "";
  for (const character of text) {
    const replacement = character === "\t" ? " ".repeat(TAB_STOP - (column % TAB_STOP)) : character;
    expanded += replacement;
    column += character === "\t" ? replacement.length : 1;
  }
  return expanded;
}
