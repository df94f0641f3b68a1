/**
 * Parses resource sets in crm syntax: `a b c` is sequential, `( a b )` is unordered, and `[ a b ]` requires any one
 * member. `{ a b }` has no implied options. The options are `sequential=`, `require-all=`, `role=`, `action=`,
 * `score=`, `kind=` and `ordering=`.
 *
 * `:ROLE` or `:ACTION` applies only to the resource that carries it. A set has a single role or action, so a new set
 * starts wherever the suffix changes, and inherits the options seen so far in the same brackets. This matches the XML
 * that crmsh 4.4 produces.
 */

import type { ResourceSet } from "../../core/cib/configuration.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import { parseRole } from "../../core/model/role.js";
import { parseScore } from "../../core/model/score.js";
import { ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { type Position, quoted, type ReportProblem } from "../common/problem.js";
import { cibScore, type Written, withSpelling } from "../common/spelling.js";
import type { Word } from "./lexer.js";
import { isPair, isPairNamed, isWord, type Pair, readPair } from "./pairs.js";

const CLOSING_BRACKETS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };

/** crmsh prints this word before a set that could be mistaken for a pair of resources. */
export const SET_MARKER = "_rsc_set_";

export interface ParsedSets {
  readonly sets: readonly ResourceSet[];
  /** Source positions, indexed by set and member. */
  readonly positions: readonly (readonly Position[])[];
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type SetOptions = Partial<Mutable<Omit<ResourceSet, "members">>>;

/** Splits `(a` and `b)` into two words each: crmsh does not require spaces inside brackets. */
export function detachBrackets(word: Word): readonly Word[] {
  const { text, at, equals } = word;
  if (word.quoted) return [word];
  const start = /^[([]/.test(text) ? 1 : 0;
  const end = text.length - (/[)\]]$/.test(text) ? 1 : 0);
  const slice = (from: number, to: number): Word => ({
    ...word,
    text: text.slice(from, to),
    at: { ...at, column: at.column + from },
    equals: equals > from && equals < to ? equals - from : -1,
  });
  return [slice(0, start), slice(start, end), slice(end, text.length)].filter((piece) => piece.text !== "");
}

type SuffixKind = "role" | "action";

/** Reads all sets of one constraint. `suffixKind` says what may follow the colon of a member. */
export function readSets(words: readonly Word[], suffixKind: SuffixKind, report: ReportProblem): ParsedSets {
  const unmarked = words.filter((word) => !isWord(word, SET_MARKER));
  const partialSets = splitBracketGroups(unmarked, report).flatMap((group) => splitBySuffix(group, suffixKind, report));
  return {
    sets: partialSets.map(({ members, options, suffix, words }) =>
      withSpelling(withoutDefaults({ id: "", members, ...options, ...suffix }), writtenIn(words)),
    ),
    positions: partialSets.map(({ positions }) => positions),
  };
}

/**
 * Returns the spellings among the words of a constraint or set. As in crmsh, a role after a resource is capitalized,
 * and `symmetrical`, `sequential` and `require-all` become `true` or `false`.
 */
export function writtenIn(words: readonly Word[]): Written {
  const option = (name: string) => words.find((word) => isPairNamed(word, name))?.text.slice(name.length + 1);
  const [role, withRole] = words
    .filter((word) => !isPair(word))
    .map(({ text }) =>
      text
        .split(":")[1]
        ?.toLowerCase()
        .replace(/^./, (initial) => initial.toUpperCase()),
    );
  return {
    role: option("role") ?? role,
    withRole,
    score: cibScore(option("score")),
    symmetrical: parseBoolean(option("symmetrical") ?? "")?.toString(),
    influence: option("influence"),
  };
}

/**
 * Returns the set without the flags that have their default value. `sequential=true` and `require-all=true` only undo
 * what a bracket implies.
 */
function withoutDefaults({ sequential, requireAll, ...set }: ResourceSet): ResourceSet {
  return { ...set, ...(sequential === false ? { sequential } : {}), ...(requireAll === false ? { requireAll } : {}) };
}

/** The members and options within one pair of brackets, or between two such pairs. */
interface BracketGroup {
  readonly bracket: string;
  readonly words: Word[];
}

interface PartialSet {
  readonly members: string[];
  readonly positions: Position[];
  /** The members and options, for their spelling. */
  readonly words: Word[];
  readonly options: SetOptions;
  suffix: Pick<SetOptions, SuffixKind>;
}

function splitBySuffix(
  { bracket, words }: BracketGroup,
  kind: SuffixKind,
  report: ReportProblem,
): readonly PartialSet[] {
  let set: PartialSet = { members: [], positions: [], words: [], options: impliedOptions(bracket), suffix: {} };
  const sets = [set];
  for (const word of words) {
    if (isPair(word)) {
      const pair = readPair(word, report);
      if (pair) readOption(pair, set.options, report);
      set.words.push(word);
      continue;
    }
    const { id, ...suffix } = readMember(word, kind, report);
    if (set.members.length > 0 && suffix[kind] !== set.suffix[kind]) {
      set = { members: [], positions: [], words: [], options: { ...set.options, id: "" }, suffix };
      sets.push(set);
    }
    set.suffix = suffix;
    set.members.push(id);
    set.words.push(word);
    set.positions.push(word.at);
  }
  const suffixAt = sets.find(({ suffix }) => suffix[kind])?.positions[0];
  if (suffixAt && set.options[kind])
    report(suffixAt, `write either ${kind}= or RESOURCE:${kind.toUpperCase()} in a set, not both`);
  return sets;
}

function splitBracketGroups(words: readonly Word[], report: ReportProblem): readonly BracketGroup[] {
  const groups: BracketGroup[] = [];
  let openBracket: { readonly group: BracketGroup; readonly closing: string; readonly at: Position } | undefined;
  for (const word of words) {
    const closing = word.quoted ? undefined : CLOSING_BRACKETS[word.text];
    if (openBracket && !word.quoted && word.text === openBracket.closing) openBracket = undefined;
    else if (closing && !openBracket) {
      const group = { bracket: word.text, words: [] };
      groups.push(group);
      openBracket = { group, closing, at: word.at };
    } else if (!word.quoted && /^[()[\]{}]$/.test(word.text)) {
      report(word.at, openBracket ? "resource sets cannot be nested" : `unmatched ${word.text}`);
    } else addWord(groups, openBracket?.group, word);
  }
  if (openBracket) report(openBracket.at, `${openBracket.closing} is missing`);
  return groups;
}

function addWord(groups: BracketGroup[], openBracket: BracketGroup | undefined, word: Word): void {
  const last = groups.at(-1);
  const group = openBracket ?? (last?.bracket === "" ? last : undefined) ?? { bracket: "", words: [] };
  if (group !== openBracket && group !== last) groups.push(group);
  group.words.push(word);
}

function impliedOptions(bracket: string): SetOptions {
  if (bracket === "(") return { sequential: false };
  return bracket === "[" ? { sequential: false, requireAll: false } : {};
}

function readOption({ name, value, at }: Pair, options: SetOptions, report: ReportProblem): void {
  const checkParsed = <T>(parsed: T | undefined, expected: string): T | undefined => {
    if (parsed === undefined) report(at, `${name} is ${quoted(value)}, but must be ${expected}`);
    return parsed;
  };
  const readChoice = <T extends string>(choices: readonly T[]): T | undefined =>
    checkParsed(
      choices.find((candidate) => candidate === value),
      `one of ${choices.join(", ")}`,
    );
  const readBoolean = () => checkParsed(parseBoolean(value), "true or false");
  const readers: Readonly<Record<string, () => SetOptions>> = {
    sequential: () => ({ sequential: readBoolean() }),
    "require-all": () => ({ requireAll: readBoolean() }),
    ordering: () => ({ ordering: readChoice(["group", "listed"]) }),
    action: () => ({ action: readChoice(ORDER_ACTIONS) }),
    role: () => ({ role: checkParsed(parseRole(value), "a role") }),
    score: () => ({ score: checkParsed(parseScore(value), "a score") }),
    kind: () => ({ kind: readChoice(ORDER_KINDS) }),
  };
  const read = getOwn(readers, name);
  if (name === "$id") options.id = value;
  else if (read) Object.assign(options, defined(read()));
  else report(at, `unknown option ${quoted(name)} of a set`, nearestName(name, Object.keys(readers)));
}

function readMember(member: Word, kind: SuffixKind, report: ReportProblem): { id: string } & PartialSet["suffix"] {
  const [id = "", suffix, ...extraSuffixes] = member.text.split(":");
  if (suffix === undefined) return { id };
  const role = kind === "role" ? parseRole(suffix) : undefined;
  const action = kind === "action" ? ORDER_ACTIONS.find((candidate) => candidate === suffix.toLowerCase()) : undefined;
  if (extraSuffixes.length > 0 || (role === undefined && action === undefined))
    report(member.at, `${quoted(member.text)} must be RESOURCE or RESOURCE:${kind.toUpperCase()}`);
  return { id, ...defined({ role, action }) };
}
