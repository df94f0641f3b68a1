/**
 * Splits crm text into statements and words, with source positions.
 *
 * A statement ends at the end of the line, unless the line ends in `\`. As in crmsh, the backslash, the line break and
 * the indentation of the next line are then removed, even within a word or quotes. A line that starts with `#` is a
 * comment, even between continuation lines. Quoting works as in a shell: inside "..." a backslash escapes `"` and `\`,
 * and inside '...' nothing is special. A quote must be closed within its statement, so that a missing one cannot
 * swallow the rest of the file.
 *
 * Outside quotes, a lookalike of a space, a hyphen or a quote is an error (lookalikes.ts).
 *
 * In `xml <...>`, everything after the keyword is one word, and its quotes are kept.
 */

import { LINE_END, resemblesUtf16, UNDECODABLE, UTF16_MESSAGE } from "../../core/model/text.js";
import { type CharacterProblem, findLookalike, findUndecodable, hasLookalike } from "../common/lookalikes.js";
import { type Position, type ReportProblem, START_OF_FILE } from "../common/problem.js";

export interface Word {
  readonly text: string;
  readonly at: Position;
  /** The index of the `=` in NAME=VALUE; -1 if the word is not a pair. */
  readonly equals: number;
  /** True if any part of the word was quoted. A quoted word is never a keyword. */
  readonly quoted: boolean;
  /** The word as it was written, with its quotes. Absent if the parser has derived the word from another. */
  readonly source?: string;
}

export type Statement = readonly [Word, ...Word[]];

/** Writes a stored U+FFFD inside "...". The character itself stands for an undecodable byte, and is refused. */
export const UNDECODABLE_ESCAPE = "\\ufffd";

const XML_KEYWORD = /^xml\s+(?=<)/i;
const MAX_FILE_LENGTH = 4 * 1024 * 1024;

export function splitStatements(text: string, report: ReportProblem): readonly Statement[] {
  if (text.length > MAX_FILE_LENGTH) {
    report(START_OF_FILE, `the file is larger than ${MAX_FILE_LENGTH / 1024 / 1024} MiB`);
    return [];
  }
  if (resemblesUtf16(text)) {
    report(START_OF_FILE, UTF16_MESSAGE);
    return [];
  }
  return joinLines(text).flatMap((line): Statement[] => {
    const problem = findCharacterProblem(line.text);
    if (problem) report(positionFinder(line)(problem.offset), problem.message);
    const [first, ...rest] = scanLine(line, report);
    return first ? [[first, ...rest]] : [];
  });
}

/** A word with its quoted parts. A quote that is not closed counts as a letter, because a lookalike may have closed it. */
const WRITTEN_WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^ \t\r])+/gs;
const QUOTED_PART = /"(?:\\.|[^"\\])*"|'[^']*'|\\./gs;

function findCharacterProblem(statement: string): CharacterProblem | undefined {
  const undecodable = findUndecodable(statement);
  // The XML reader knows the quotes of an `xml` statement.
  if (undecodable || !hasLookalike(statement) || XML_KEYWORD.test(statement)) return undecodable;
  for (const { 0: word, index } of statement.matchAll(WRITTEN_WORD)) {
    const unquoted = word.replace(QUOTED_PART, (part) => "_".repeat(part.length));
    const [prefix = "", name] = /^([\w$][\w.:#-]*)=/.exec(unquoted) ?? [];
    const value = unquoted.slice(prefix.length);
    // Any kind of space would end the word, even in a description.
    const problem = findLookalike(value, /[\s"']/.test(value) ? undefined : name);
    if (problem) return { ...problem, offset: index + prefix.length + problem.offset };
  }
  return undefined;
}

/** The text of one statement. Each piece says where the part that starts at `offset` is in the file. */
interface JoinedLine {
  text: string;
  readonly pieces: { readonly offset: number; readonly at: Position }[];
}

function joinLines(text: string): readonly JoinedLine[] {
  const lines: JoinedLine[] = [];
  let unfinished: JoinedLine | undefined;
  for (const [index, line] of text.split(LINE_END).entries()) {
    if (/^\s*#/.test(line)) continue;
    const joined = unfinished ?? { text: "", pieces: [] };
    if (!unfinished) lines.push(joined);
    const column = line.length - line.trimStart().length + 1;
    joined.pieces.push({ offset: joined.text.length, at: { line: index + 1, column } });
    unfinished = isContinued(line) ? joined : undefined;
    joined.text += unfinished ? line.trim().slice(0, -1) : line.trimStart();
  }
  return lines;
}

/** Returns a function that finds the position of an offset in the line. Offsets must not decrease between calls. */
function positionFinder({ pieces }: JoinedLine): (offset: number) => Position {
  let index = 0;
  return (offset) => {
    while ((pieces[index + 1]?.offset ?? Number.POSITIVE_INFINITY) <= offset) index++;
    const { at, offset: start } = pieces[index] ?? { at: START_OF_FILE, offset: 0 };
    return { line: at.line, column: at.column + offset - start };
  };
}

/**
 * Returns whether the statement continues after `line`, for line-by-line input. `wasContinued` is the result for the
 * previous line.
 */
export function continuesStatement(line: string, wasContinued: boolean): boolean {
  return /^\s*#/.test(line) ? wasContinued : isContinued(line);
}

/**
 * Returns whether the line ends in an odd number of backslashes, which continues it. A pair is one literal backslash.
 */
function isContinued(line: string): boolean {
  const text = line.trimEnd();
  let backslashes = 0;
  while (text.at(-1 - backslashes) === "\\") backslashes++;
  return backslashes % 2 === 1;
}

function scanLine(line: JoinedLine, report: ReportProblem): readonly Word[] {
  const { text } = line;
  const positionOf = positionFinder(line);
  const xmlStart = XML_KEYWORD.exec(text)?.[0].length;
  const words: Word[] = [];
  let offset = 0;
  while (offset < text.length) {
    if (offset === xmlStart)
      return [...words, { text: text.slice(offset).trimEnd(), at: positionOf(offset), equals: -1, quoted: true }];
    if (/\s/.test(text[offset] ?? "")) offset++;
    else {
      const { word, next } = scanWord(text, offset, positionOf, report);
      words.push(word);
      offset = next;
    }
  }
  return words;
}

function scanWord(
  line: string,
  start: number,
  positionOf: (offset: number) => Position,
  report: ReportProblem,
): { word: Word; next: number } {
  const at = positionOf(start);
  let text = "";
  let equals = -1;
  let quoted = false;
  let hasEscapedEquals = false;
  let offset = start;
  while (offset < line.length && !/\s/.test(line[offset] ?? "")) {
    const character = line[offset] ?? "";
    if (character === '"' || character === "'") {
      const quotedText = scanQuoted(line, offset, character);
      if (!quotedText.closed) report(positionOf(offset), `this ${character} is not closed on its line`);
      text += quotedText.text;
      offset = quotedText.next;
      quoted = true;
      continue;
    }
    if (character === "=" && equals < 0 && text !== "") equals = text.length;
    hasEscapedEquals ||= line.startsWith("\\=", offset);
    if (character === "\\" && offset + 1 < line.length) offset++;
    text += line[offset];
    offset++;
  }
  // The quotes may enclose the whole pair, as in "name=some value".
  if (equals < 0 && !hasEscapedEquals && /^[\w$][\w.-]*=/.test(text)) equals = text.indexOf("=");
  return { word: { text, at, equals, quoted, source: line.slice(start, offset) }, next: offset };
}

function scanQuoted(line: string, start: number, quote: string): { text: string; next: number; closed: boolean } {
  let text = "";
  for (let offset = start + 1; offset < line.length; offset++) {
    if (line[offset] === quote) return { text, next: offset + 1, closed: true };
    if (quote === '"' && line.startsWith(UNDECODABLE_ESCAPE, offset)) {
      text += UNDECODABLE;
      offset += UNDECODABLE_ESCAPE.length - 1;
      continue;
    }
    if (quote === '"' && line[offset] === "\\" && /["\\]/.test(line[offset + 1] ?? "")) offset++;
    text += line[offset];
  }
  return { text, next: line.length, closed: false };
}
