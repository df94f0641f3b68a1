/**
 * The lines of the live screen: a head with the verdict, the body, a pane with the journal or with what is known of one subject, and a bar
 * with the time and what the keys would do now. As many as the terminal has rows, none longer than it is wide.
 */
import { formatVersion } from "../core/cib/revision.js";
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
import type { Verdict } from "../status/text/simple-status.js";
import { HELP } from "./help.js";
import type { Connection, LiveModel, Mode } from "./model.js";

/** Below this many rows the body has them all. */
const ROWS_FOR_JOURNAL = 20;
const JOURNAL_ROWS = 4;

export function liveFrame(model: LiveModel, now: number): readonly Line[] {
  const head = headLines(model, now);
  const pane = paneLines(model);
  const rows = Math.max(0, model.rows - 1 - head.length - pane.length);
  const top = Math.min(model.top, Math.max(0, bodyLines(model).length - rows));
  const shown = bodyLines(model).slice(top, top + rows);
  const blank = Array.from({ length: rows - shown.length }, () => BLANK);
  return [...head, ...shown, ...blank, ...pane, barLine(model, now, top, rows)]
    .slice(-Math.max(1, model.rows))
    .map((each) => fitted(each, model.columns));
}

/** How many rows the body has. */
export function bodyRows(model: LiveModel, now: number): number {
  return Math.max(1, model.rows - 1 - headLines(model, now).length - paneLines(model).length);
}

// ---- head ----

const VERDICTS: readonly Style[] = ["good", "warning", "bad"];

function headLines({ picture, connection, columns, body }: LiveModel, now: number): Line[] {
  if (connection.kind === "lost") return [...lostLines(connection, picture !== undefined, columns, now), BLANK];
  return picture
    ? [verdictLine(picture, body.verdict), BLANK]
    : [line("Waiting for the cluster daemon of this node...")];
}

/** What is wrong is told below it. */
function verdictLine({ state }: StatusModel, { text, exitCode }: Verdict): Line {
  const { cluster, dc, quorate, quorumNote, revision } = state;
  return line(
    `${cluster}: `,
    styled(text.replace(/:.*/s, ""), VERDICTS[exitCode] ?? "bad"),
    ", DC ",
    dc === undefined ? styled("NONE", "bad") : dc,
    ", ",
    quorate ? `quorum (${quorumNote})` : styled(`NO QUORUM (${quorumNote})`, "bad"),
    `, revision ${formatVersion(revision.version)}`,
  );
}

function lostLines(lost: Extract<Connection, { kind: "lost" }>, isOld: boolean, columns: number, now: number): Line[] {
  const seconds = Math.max(0, Math.round((now - lost.since) / 1000));
  const old = isOld ? " What follows is old." : "";
  return [
    line(styled(`NOT CONNECTED for ${seconds}s, trying again.${old}`, "bad")),
    ...wrapped(lost.why, columns).map((part) => line(styled(part, "bad"))),
  ];
}

// ---- body and panes ----

function bodyLines({ mode, body, selected }: LiveModel): readonly Line[] {
  if (mode.kind === "help")
    return [heading("Keys:"), ...HELP.map(([key, does]) => line("  ", styled(key.padEnd(24), "heading"), does))];
  const stop = body.stops[selected];
  if (!stop) return body.lines;
  return body.lines.map((each, at) => (at === stop.line ? withSelected(each, stop.span) : each));
}

function withSelected(content: Line, selected: number): Line {
  return content.map((span, index) => (index === selected ? { ...span, style: "selected" } : span));
}

function paneLines({ mode, pane, journal, showsJournal, rows, columns }: LiveModel): Line[] {
  if (mode.kind === "choose") {
    return [rule("Act", columns), ...mode.actions.map((words, at) => line(`${at + 1}  crm ${words.join(" ")}`))];
  }
  if (pane) {
    const height = Math.max(1, Math.floor(rows / 2) - 1);
    const lines = pane.lines.flatMap((each) => wrappedLine(each, columns)).slice(pane.top, pane.top + height);
    return [rule(pane.title, columns), ...lines];
  }
  if (!showsJournal || rows < ROWS_FOR_JOURNAL || journal.length === 0) return [];
  return [rule("Journal", columns), ...journal.slice(-JOURNAL_ROWS)];
}

function rule(title: string, columns: number): Line {
  return line(styled(`-- ${title} `.padEnd(columns, "-"), "quiet"));
}

// ---- bar ----

function barLine(model: LiveModel, now: number, top: number, rows: number): Line {
  const question = questionOf(model.mode);
  if (question !== undefined) return line(styled(question, "heading"));
  const time = styled(formatTime(now), "quiet");
  if (model.notice) return line(time, styled(`  ${model.notice}`, "warning"));
  const total = bodyLines(model).length;
  const where = total > rows ? `  lines ${top + 1}-${Math.min(total, top + rows)} of ${total}` : "";
  return line(time, styled(`  ?: help  Enter: why  a: act  q: quit${where}`, "quiet"));
}

function questionOf(mode: Mode): string | undefined {
  switch (mode.kind) {
    case "search":
      return `/${mode.text}_`;
    case "choose":
      return `1 to ${mode.actions.length}, or any other key for nothing`;
    case "confirm":
      return `crm ${mode.action.join(" ")} (y/n)?`;
    default:
      return undefined;
  }
}

// ---- widths ----

/** At spaces where there are any. */
function wrapped(text: string, columns: number): string[] {
  const rows: string[] = [];
  for (const word of text.split(" ")) {
    const last = rows.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= columns) rows[rows.length - 1] = `${last} ${word}`;
    else rows.push(word);
  }
  return rows;
}

/** Sentences continue below where they began. */
function wrappedLine(content: Line, columns: number): Line[] {
  const text = plainText(content);
  if (text.length <= columns) return [content];
  const indent = /^[ *]*/.exec(text)?.[0].length ?? 0;
  const [first = "", ...more] = wrapped(text.slice(indent), Math.max(1, columns - indent));
  return [line(text.slice(0, indent) + first), ...more.map((part) => line(" ".repeat(indent) + part))];
}

const TAB_STOP = 8;

/** Tabs become spaces, and what is too long is cut: a line is a row. */
function fitted(content: Line, columns: number): Line {
  let column = 0;
  return content.flatMap((span): Span[] => {
    const letters = [...withoutTabs(printable(span.text), column)].slice(0, Math.max(0, columns - column));
    column += letters.length;
    return letters.length > 0 ? [{ ...span, text: letters.join("") }] : [];
  });
}

function withoutTabs(text: string, startColumn: number): string {
  let column = startColumn;
  let spaced = "";
  for (const letter of text) {
    const shown = letter === "\t" ? " ".repeat(TAB_STOP - (column % TAB_STOP)) : letter;
    spaced += shown;
    column += letter === "\t" ? shown.length : 1;
  }
  return spaced;
}
