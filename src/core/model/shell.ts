/**
 * The one way to put a value into a shell command, whether Quorate runs the command or advises it. Administrators paste
 * advice into a shell of root, and other users choose some paths and names. `scripts/check-advice.js` finds omissions.
 */
import type { Public, PublicText } from "./public-text.js";

type Word = string | number;
/** Quoting reveals nothing, so public words stay public. */
type Quoted<T> = [T] extends [Public<T>] ? PublicText : string;

/** Quotes a word for a POSIX shell, unless it needs no quotes. */
export function shellQuote<T extends Word>(word: T): Quoted<T> {
  const text = String(word);
  return (/^[\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`) as Quoted<T>;
}

/** Joins words into a command line that a POSIX shell splits into the same words. */
export function shellLine<T extends Word>(words: readonly T[]): Quoted<T> {
  return words.map(shellQuote).join(" ") as Quoted<T>;
}
