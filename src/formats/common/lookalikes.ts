/**
 * Finds the characters that web pages and word processors put in place of a space, a hyphen or a quote.
 *
 * They are never replaced, because in a password or a description they can be meant. Outside quotes they are refused:
 * `–inf` would otherwise be a name, and `“192.0.2.1”` a value with two more characters. The messages never repeat the
 * text, which may be a secret.
 */
import { UNDECODABLE, UNDECODABLE_MESSAGE } from "../../core/model/text.js";

export interface CharacterProblem {
  readonly offset: number;
  readonly message: string;
}

/** Parts of character classes. `SPACES` includes those without a width, the soft hyphen, and the marks of writing direction. */
const WITHOUT_WIDTH = "\u00ad\u200b-\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff";
export const SPACES = `\u00a0\u2000-\u200a\u202f\u205f\u3000${WITHOUT_WIDTH}`;
export const QUOTES = "\u00ab\u00bb\u2018-\u201f\u2032\u2033";
const DASHES = "\u2010-\u2015\u2212";

const SPACE = new RegExp(`[${SPACES}]`);
const DASH = new RegExp(`[${DASHES}]`);
const LOOKALIKE = new RegExp(`[${SPACES}${DASHES}${QUOTES}]`);

function describeLookalike(character: string): string {
  const code = `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
  if (/[\u00a0\u2007\u202f]/.test(character)) return `a non-breaking space (${code})`;
  if (character === "\ufeff") return `a byte-order mark (${code})`;
  if (SPACE.test(character)) return `an invisible character (${code})`;
  return `a typographic ${DASH.test(character) ? "dash" : "quote"} (${code})`;
}

function repairOf(character: string): string {
  if (new RegExp(`[${WITHOUT_WIDTH}]`).test(character)) return "delete it";
  if (SPACE.test(character)) return "type a plain space";
  return DASH.test(character) ? "type a plain -" : `type a plain " or '`;
}

/** Returns the problem of a character that stands where syntax is expected. `alternative` says how to keep it. */
export function lookalikeAt(
  text: string,
  offset: number,
  alternative = "put the value in plain quotes",
): CharacterProblem {
  const character = text.charAt(offset);
  const advice = `${repairOf(character)}, or ${alternative} if the character is meant`;
  return { offset, message: `found ${describeLookalike(character)}: ${advice}` };
}

export function hasLookalike(text: string): boolean {
  return LOOKALIKE.test(text);
}

/** Everything except a dash between spaces and an apostrophe within a word, which only prose has. */
const IN_VALUE = new RegExp(
  `[${SPACES}]|(?<! )[${DASHES}]|[${DASHES}](?! )|(?!(?<=\\p{L})\u2019\\p{L})[${QUOTES}]`,
  "u",
);
const IN_DESCRIPTION = new RegExp(`^[${SPACES}${DASHES}${QUOTES}]|[${SPACES}](#|$)|:[${SPACES}]`);

/**
 * Returns the first lookalike that an unquoted text must not have. `name` is the option of which the text is the value,
 * or undefined for a keyword or a name.
 */
export function findLookalike(text: string, name?: string): CharacterProblem | undefined {
  if (!LOOKALIKE.test(text)) return undefined;
  const offset = text.search(name === undefined ? LOOKALIKE : name === "description" ? IN_DESCRIPTION : IN_VALUE);
  return offset < 0 ? undefined : lookalikeAt(text, offset);
}

/** Returns the first lookalike in a line of a format that has no quotes. */
export function findLookalikeInLine(line: string): CharacterProblem | undefined {
  const offset = line.search(LOOKALIKE);
  const character = line.charAt(offset);
  return offset < 0 ? undefined : { offset, message: `found ${describeLookalike(character)}: ${repairOf(character)}` };
}

/** Quotes do not excuse an undecodable byte, so this applies to all text outside comments. */
export function findUndecodable(text: string): CharacterProblem | undefined {
  const offset = text.indexOf(UNDECODABLE);
  return offset < 0 ? undefined : { offset, message: UNDECODABLE_MESSAGE };
}

/** A lookalike that begins a word or its value, or a space that ends the word or precedes another argument. */
const IN_ARGUMENT = new RegExp(
  `(?<=^(?:[\\w.$-]+=)?|^-)[${SPACES}${DASHES}${QUOTES}]|[${SPACES}](?=$|[-${DASHES}]|[\\w.$-]+=|(?:op|meta|params)\\b)`,
);

/**
 * Returns the message that refuses a command line, or undefined. The user's shell has removed the quotes, so only a plain
 * space or quote shows that a word had them. Any other word is refused where a lookalike would have been syntax.
 */
export function findArgumentProblem(argv: readonly string[]): string | undefined {
  for (const [index, word] of argv.entries()) {
    const offset = /[ \t\n"']/.test(word) ? -1 : word.search(IN_ARGUMENT);
    const lookalike = offset < 0 ? undefined : lookalikeAt(word, offset, "give the value in a file");
    const problem = findUndecodable(word) ?? lookalike;
    if (problem) return `argument ${index + 1}, character ${problem.offset + 1}: ${problem.message}`;
  }
  return undefined;
}

/** Names a lookalike in a message that repeats the input, such as `"–100" must be a score`. A reader cannot see it. */
export function nameLookalike(message: string): string {
  const [character] = LOOKALIKE.exec(message) ?? [];
  if (character === undefined) return message;
  const note = `; the text has ${describeLookalike(character)}`;
  return message.includes(note) ? message : message + note;
}
