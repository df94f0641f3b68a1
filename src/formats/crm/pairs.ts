/** NAME=VALUE pairs in crm syntax, and the sections that contain them: `params a=1 b=2 meta c=3`. */

import type { Values } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { INFINITY, parseScore, type Score } from "../../core/model/score.js";
import { type Position, quoted, type ReportProblem } from "../common/problem.js";
import { cibScore } from "../common/spelling.js";
import type { Word } from "./lexer.js";

/** Reports errors when called. `warning` reports input that is accepted but has no effect. */
export interface Reporter extends ReportProblem {
  readonly warning: ReportProblem;
}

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

/** Returns true if the word can be a keyword: it is neither quoted nor a pair. */
function isKeyword(word: Word): boolean {
  return !word.quoted && word.equals < 0;
}

/**
 * Returns the word in lower case, because crmsh ignores the case of keywords. Empty if the word cannot be a keyword.
 */
export function keywordOf(word: Word | undefined): string {
  return word && isKeyword(word) ? word.text.toLowerCase() : "";
}

/** Returns true if the word is the keyword `text`. */
export function isWord(word: Word | undefined, text: string): boolean {
  return keywordOf(word) === text;
}

export function isPairNamed(word: Word | undefined, name: string): boolean {
  return word !== undefined && isPair(word) && word.text.slice(0, word.equals) === name;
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

const SECTION_KEYWORDS = ["params", "meta", "utilization", "attributes", "operations", "op_params", "op_meta"];

/**
 * Returns the pair in a word of an attribute set, or reports a problem and returns undefined. In a set, crmsh also
 * accepts a name without a value. Pacemaker ignores such a name. A misspelled keyword is an error, because the pairs
 * after it would end up in the wrong section.
 */
export function readAttribute(word: Word, report: Reporter): Pair | undefined {
  if (!/^[a-z_][\w.-]*$/.test(keywordOf(word))) return readPair(word, report);
  const keyword = nearestName(word.text, SECTION_KEYWORDS);
  if (keyword) report(word.at, `${quoted(word.text)} must be NAME=VALUE`, keyword);
  else report.warning(word.at, `${word.text} has no value and therefore no effect; write ${word.text}=VALUE`);
  return undefined;
}

export function readPairs(words: readonly Word[], report: Reporter): readonly Pair[] {
  return words.flatMap((word) => readAttribute(word, report) ?? []);
}

/** Returns the values by name, and warns of conflicting ones. If a name is repeated, Pacemaker uses the first value. */
export function readValues(pairs: readonly Pair[], report: Reporter): Values {
  const values = new Map<string, string>();
  for (const { name, value, at } of pairs) {
    if (!values.has(name)) values.set(name, value);
    else if (values.get(name) !== value) report.warning(at, `${name} is set twice; this value has no effect`);
  }
  return Object.fromEntries(values);
}

/** Separates a leading `description=TEXT`. In any later position, `description` is an ordinary name. */
export function readDescription(words: readonly Word[]): { description?: string; others: readonly Word[] } {
  const [first, ...others] = words;
  if (!first || !isPairNamed(first, "description")) return { others: words };
  return { description: first.text.slice(first.equals + 1), others };
}

/** Removes a leading `description=TEXT` from an object that cannot store one. */
export function skipDescription(words: readonly Word[], report: Reporter): readonly Word[] {
  const { description, others } = readDescription(words);
  if (words[0] && description !== undefined) report.warning(words[0].at, "this description is not stored");
  return others;
}

/** Returns the text before the colon of `NAME:` or `"NAME":`. Undefined for any other word, including `"NAME:"`. */
export function labelOf(word: Word | undefined): string | undefined {
  return word && (word.source ?? word.text).endsWith(":") ? word.text.slice(0, -1) : undefined;
}

/** Parses `SCORE:`. crmsh also has the names `mandatory` and `advisory` for infinity and zero. */
export function parseScoreWord({ text }: Word): Score | undefined {
  if (!text.endsWith(":")) return undefined;
  const name = text.slice(0, -1).toLowerCase();
  if (name === "mandatory") return INFINITY;
  return name === "advisory" ? 0 : parseScore(name);
}

/** Returns the spelling of `SCORE:` in a CIB. */
export function writtenScore(word: Word | undefined): string | undefined {
  return cibScore(word?.text.slice(0, -1));
}

/**
 * Returns whether `word` is present. If it is not, reports at `previousWord` that `description` (such as "an id") is
 * missing.
 */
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
    const keyword = keywordOf(word);
    if (keywords.includes(keyword)) sections.push({ keyword, at: word.at, words: [] });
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
