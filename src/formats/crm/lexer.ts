/**
 * Splits crm text into statements and words, with source positions.
 *
 * A statement ends at the end of the line, unless the line ends in `\`. A line that starts with `#` is a comment, even
 * between continuation lines. Quoting works as in a shell: inside "..." a backslash escapes `"` and `\`, and inside
 * '...' nothing is special. A quote must be closed on the same line, so that a missing one cannot swallow the rest of
 * the file.
 */
import type { Position, ReportProblem } from "../common/problem.js";
import { START_OF_FILE } from "../common/problem.js";

export interface Word {
  readonly text: string;
  readonly at: Position;
  /** The index of the `=` in NAME=VALUE; -1 if there is no unquoted `=` after a name. */
  readonly equals: number;
  /** True if any part of the word was quoted. A quoted word is never a keyword. */
  readonly quoted: boolean;
}

export type Statement = readonly [Word, ...Word[]];

const MAX_FILE_LENGTH = 4 * 1024 * 1024;

export function splitStatements(text: string, report: ReportProblem): readonly Statement[] {
  if (text.length > MAX_FILE_LENGTH) {
    report(START_OF_FILE, `the file is larger than ${MAX_FILE_LENGTH / 1024 / 1024} MiB`);
    return [];
  }
  const statements: Statement[] = [];
  let words: Word[] = [];
  let continued = false;
  for (const [index, line] of text.split("\n").entries()) {
    if (/^\s*#/.test(line)) continue;
    const scanned = scanLine(line, index + 1, report);
    words = continued ? [...words, ...scanned.words] : scanned.words;
    continued = scanned.continued;
    const [first, ...rest] = words;
    if (!continued && first) statements.push([first, ...rest]);
  }
  const [first, ...rest] = words;
  if (continued && first) statements.push([first, ...rest]);
  return statements;
}

/**
 * For line-by-line input: whether the statement continues after `line`. `wasContinued` is the result for the previous
 * line.
 */
export function continuesStatement(line: string, wasContinued: boolean): boolean {
  return /^\s*#/.test(line) ? wasContinued : isContinued(line);
}

/** An odd number of trailing backslashes continues the line. A pair is one literal backslash. */
function isContinued(line: string): boolean {
  const text = line.trimEnd();
  let backslashes = 0;
  while (text.at(-1 - backslashes) === "\\") backslashes++;
  return backslashes % 2 === 1;
}

function scanLine(line: string, lineNumber: number, report: ReportProblem): { words: Word[]; continued: boolean } {
  const continued = isContinued(line);
  const content = continued ? line.trimEnd().slice(0, -1) : line;
  const words: Word[] = [];
  let offset = 0;
  while (offset < content.length) {
    if (/\s/.test(content[offset] ?? "")) offset++;
    else {
      const { word, next } = scanWord(content, offset, lineNumber, report);
      words.push(word);
      offset = next;
    }
  }
  return { words, continued };
}

function scanWord(
  line: string,
  start: number,
  lineNumber: number,
  report: ReportProblem,
): { word: Word; next: number } {
  let text = "";
  let equals = -1;
  let quoted = false;
  let offset = start;
  while (offset < line.length && !/\s/.test(line[offset] ?? "")) {
    const character = line[offset] ?? "";
    if (character === '"' || character === "'") {
      const quotedText = scanQuoted(line, offset, character);
      if (!quotedText.closed)
        report({ line: lineNumber, column: offset + 1 }, `this ${character} is not closed on its line`);
      text += quotedText.text;
      offset = quotedText.next;
      quoted = true;
      continue;
    }
    if (character === "=" && equals < 0 && text !== "") equals = text.length;
    if (character === "\\" && offset + 1 < line.length) offset++;
    text += line[offset];
    offset++;
  }
  return { word: { text, at: { line: lineNumber, column: start + 1 }, equals, quoted }, next: offset };
}

function scanQuoted(line: string, start: number, quote: string): { text: string; next: number; closed: boolean } {
  let text = "";
  for (let offset = start + 1; offset < line.length; offset++) {
    if (line[offset] === quote) return { text, next: offset + 1, closed: true };
    if (quote === '"' && line[offset] === "\\" && /["\\]/.test(line[offset + 1] ?? "")) offset++;
    text += line[offset];
  }
  return { text, next: line.length, closed: false };
}

/** Quotes the text if it contains anything but letters, digits, `.`, `-` and `_`. */
export function quoteValue(text: string): string {
  return /^[A-Za-z0-9._-]+$/.test(text) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
}
