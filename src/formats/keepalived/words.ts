/**
 * Splits a line of keepalived.conf into words, as keepalived 2.2.7 does.
 *
 * Only ASCII whitespace separates words. Double quotes work on every line, but single quotes and backslashes only in a
 * command: `state 'MASTER'` is an unknown state, and `auth_pass it's` is a password.
 */

import type { FilePosition } from "../common/import-notes.js";
import { type CharacterProblem, findLookalikeInLine } from "../common/lookalikes.js";

export interface Word {
  readonly text: string;
  readonly at: FilePosition;
  readonly brace?: boolean;
  /** The word as it is written, if that differs from `text`. */
  readonly quoted?: string;
  /** A quote in the word is not closed. */
  readonly isOpen?: boolean;
}

export const SPACE = String.raw` \t\f\v`;
const COMMAND_KEYWORD = String.raw`(?:\w+_)?script|notify(?:_\w+)?|misc_path|quorum_(?:up|down)|regex`;
const COMMAND_LINE = new RegExp(`^(?:[^"#!]*?[${SPACE}{}])?(?:${COMMAND_KEYWORD})[${SPACE}]`);

/** Each pattern matches a quoted part of a word. Its groups are the content and the closing quote. */
const DOUBLE_QUOTED = String.raw`"((?:\\.|[^"\\])*)("?)`;
const SINGLE_QUOTED = String.raw`'((?:\\.|[^'\\])*)('?)`;
const PLAIN_QUOTING = new RegExp(DOUBLE_QUOTED, "gs");
const COMMAND_QUOTING = new RegExp(String.raw`${DOUBLE_QUOTED}|${SINGLE_QUOTED}|\\(.?)`, "gs");
const TOKEN = new RegExp(String.raw`[{}]|(?:\$\{\w*\}|[^${SPACE}{}])+`, "g");

export function withoutComment(line: string): string {
  const start = maskQuoted(line).search(/[#!]/);
  return start < 0 ? line : line.slice(0, start);
}

/** `line` has no comment. */
export function splitWords(line: string, at: FilePosition): readonly Word[] {
  const quoting = quotingOf(line);
  return [...maskQuoted(line).matchAll(TOKEN)].map(({ 0: { length }, index }): Word => {
    const token = line.slice(index, index + length);
    const position = { ...at, column: index + 1 };
    if (token === "{" || token === "}") return { text: token, at: position, brace: true };
    const unquoted = unquote(token, quoting);
    return { ...unquoted, at: position, ...(unquoted.text !== token && { quoted: token }) };
  });
}

/**
 * Returns the first character outside quotes that looks like syntax, but is not. A quote that stays open excuses
 * nothing, because a typographic quote may have been meant to close it. `line` has no comment.
 */
export function findLookalikeOutsideQuotes(line: string): CharacterProblem | undefined {
  const quoting = quotingOf(line);
  return findLookalikeInLine(line.replace(quoting, (part) => (unquote(part, quoting).isOpen ? part : mask(part))));
}

function quotingOf(line: string): RegExp {
  return COMMAND_LINE.test(line) ? COMMAND_QUOTING : PLAIN_QUOTING;
}

/** Replaces all quoted characters by a neutral one, so that a search finds only syntax. */
function maskQuoted(line: string): string {
  return line.replace(quotingOf(line), mask);
}

function mask(text: string): string {
  return "-".repeat(text.length);
}

function unquote(token: string, quoting: RegExp): Pick<Word, "text" | "isOpen"> {
  let text = "";
  let end = 0;
  let isOpen = false;
  for (const match of token.matchAll(quoting)) {
    const [part, double, doubleEnd, single, singleEnd, escaped = ""] = match;
    const inner = double ?? single;
    const content = inner?.replace(/\\(.)/gs, (_, character: string) => ({ n: "\n", t: "\t" })[character] ?? character);
    isOpen ||= inner !== undefined && !(doubleEnd || singleEnd);
    text += token.slice(end, match.index) + (content ?? escaped);
    end = match.index + part.length;
  }
  return { text: text + token.slice(end), isOpen };
}
