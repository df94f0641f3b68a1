/** NAME=VALUE pairs in crm syntax, and the sections that contain them: `params a=1 b=2 meta c=3`. */
import type { Values } from "../../core/cib/configuration.js";
import { type Position, quoted, type ReportProblem } from "../common/problem.js";
import type { Word } from "./lexer.js";

export interface Section {
  readonly keyword: string;
  /** The position of the keyword, or of the first word if the keyword is omitted. */
  readonly at: Position;
  readonly words: Word[];
}

export interface Pair {
  readonly name: string;
  readonly value: string;
  readonly at: Position;
}

/** True if the word can be a keyword: it is neither quoted nor a pair. */
export function isKeyword(word: Word): boolean {
  return !word.quoted && word.equals < 0;
}

/** True if the word is the keyword `text`. */
export function isWord(word: Word | undefined, text: string): boolean {
  return word !== undefined && isKeyword(word) && word.text === text;
}

export function isPair(word: Word): boolean {
  return word.equals > 0;
}

/** Reports a problem and returns undefined unless the word is NAME=VALUE. */
export function readPair(word: Word, report: ReportProblem): Pair | undefined {
  if (word.equals > 0)
    return { name: word.text.slice(0, word.equals), value: word.text.slice(word.equals + 1), at: word.at };
  else report(word.at, `${quoted(word.text)} must be NAME=VALUE`);
  return undefined;
}

export function readPairs(words: readonly Word[], report: ReportProblem): readonly Pair[] {
  return words.flatMap((word) => readPair(word, report) ?? []);
}

export function readValues(pairs: readonly Pair[], report: ReportProblem): Values {
  const seen = new Set<string>();
  for (const { name, at } of pairs) {
    if (seen.has(name)) report(at, `${name} is set twice`);
    seen.add(name);
  }
  return Object.fromEntries(pairs.map(({ name, value }) => [name, value]));
}

/** If `word` is undefined, reports at `previousWord` that `description` (such as "an id") is missing. */
export function expectWord(
  word: Word | undefined,
  previousWord: Word,
  description: string,
  report: ReportProblem,
): word is Word {
  if (word) return true;
  report(previousWord.at, `${previousWord.text}: ${description} is missing`);
  return false;
}

/** Starts a section at each keyword. Words before the first keyword belong to the section `defaultKeyword`. */
export function readSections(words: readonly Word[], defaultKeyword: string, keywords: readonly string[]): Section[] {
  const sections: Section[] = [];
  for (const word of words) {
    if (isKeyword(word) && keywords.includes(word.text)) sections.push({ keyword: word.text, at: word.at, words: [] });
    else {
      if (sections.length === 0) sections.push({ keyword: defaultKeyword, at: word.at, words: [] });
      sections.at(-1)?.words.push(word);
    }
  }
  return sections;
}

export function findSections(sections: readonly Section[], keyword: string): readonly Section[] {
  return sections.filter((section) => section.keyword === keyword);
}
