/**
 * Parses attribute sets in crm syntax: `params [$id=ID] [SCORE:] [rule ...] NAME=VALUE...`.
 *
 * Repeated sections with the same keyword are merged, unless one of them has an id, a score or a rule, or they
 * share a name. In that case each section is a separate set.
 */

import type { AttributeSet, Options, Rule } from "../../core/cib/configuration.js";
import {
  BOOTSTRAP_SET,
  isPlain,
  optionsOf,
  withDefaultId,
  withoutDefaultId,
} from "../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../core/cib/options/changes.js";
import { type Path, setPath } from "../../core/cib/path.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { defined } from "../common/defined.js";
import type { RelativePosition } from "../common/source-map.js";
import { withSpelling } from "../common/spelling.js";
import type { Word } from "./lexer.js";
import {
  isWord,
  type Pair,
  parseScoreWord,
  type Reporter,
  readAttribute,
  readValues,
  type Section,
  writtenScore,
} from "./pairs.js";
import { readRule } from "./rules.js";

export interface ParsedAttributes {
  readonly options: Options;
  readonly positions: readonly RelativePosition[];
}

interface ParsedSet {
  readonly id?: string;
  readonly score?: number;
  readonly scoreWord?: Word;
  readonly rule?: Rule;
  readonly pairs: readonly Pair[];
}

/**
 * Returns the options that the sections define, with their source positions. `path` is relative to the object that owns
 * the options, and prefixes the returned source positions.
 */
export function readOptions(sections: readonly Section[], path: Path, report: Reporter): ParsedAttributes {
  const parsedSets = sections.map(({ words }) => readSet(words, report));
  if (!parsedSets.some(needsOwnSet) && !shareNames(parsedSets)) {
    const pairs = parsedSets.flatMap((parsedSet) => parsedSet.pairs);
    return { options: optionsOf(readValues(pairs, report)), positions: pairPositions(path, pairs) };
  }
  const options = parsedSets.map((parsedSet) => toAttributeSet(parsedSet, report));
  const positions = parsedSets.flatMap(({ pairs }, index): readonly RelativePosition[] => {
    const itemPath = setPath(path, options, index);
    const at = sections[index]?.at;
    return [...(at ? [{ path: itemPath, at }] : []), ...pairPositions(itemPath, pairs)];
  });
  return { options, positions };
}

/** Parses the words of one section: `[$id=ID] [SCORE:] [rule ...] NAME=VALUE...`. */
export function readSet(words: readonly Word[], report: Reporter): ParsedSet {
  const set: { id?: string; score?: number; scoreWord?: Word; rule?: Rule } = {};
  const pairs: Pair[] = [];
  for (let index = 0; index < words.length; index++) {
    const word = words[index] as Word;
    const score = word.quoted ? undefined : parseScoreWord(word);
    if (score !== undefined) Object.assign(set, { score, scoreWord: word });
    else if (isWord(word, "rule")) {
      if (set.rule) report(word.at, "a set of options can have only one rule: join the expressions with `or`");
      const parsed = readRule(words, index + 1, word, report, { pairsFollow: pairs.length === 0 });
      // After an invalid rule, the remaining words would only cause misleading errors.
      if (!parsed) return { ...set, pairs };
      set.rule = parsed.rule;
      index = parsed.next - 1;
    } else {
      const pair = readAttribute(word, report);
      if (pair?.name === "$id") set.id = pair.value;
      else if (pair) pairs.push(pair);
    }
  }
  return { ...set, pairs };
}

function needsOwnSet({ id, score, rule }: ParsedSet): boolean {
  return id !== undefined || score !== undefined || rule !== undefined;
}

function shareNames(sets: readonly ParsedSet[]): boolean {
  const names = sets.flatMap(({ pairs }) => [...new Set(pairs.map(({ name }) => name))]);
  return new Set(names).size < names.length;
}

export function toAttributeSet(
  { id = "", score = 0, scoreWord, rule, pairs }: ParsedSet,
  report: Reporter,
): AttributeSet {
  const set = { id, score, ...defined({ rule }), values: readValues(pairs, report) };
  return score === 0 ? set : withSpelling(set, { score: writtenScore(scoreWord) });
}

export function pairPositions(path: Path, pairs: readonly Pair[]): readonly RelativePosition[] {
  return pairs.map(({ name, at }) => ({ path: [...path, name], at }));
}

/** Collects `property`, `rsc_defaults` or `op_defaults` statements. Each statement is one attribute set. */
export class OptionStatements {
  private sets: AttributeSet[];
  private readonly hasPlainBase: boolean;

  constructor(
    private readonly base: Options,
    private readonly defaultId: string,
  ) {
    this.sets = [...withDefaultId(base, defaultId)];
    this.hasPlainBase = isPlain(base);
  }

  /**
   * Merges the values into the set with the same id. With `replace` (the set has a score or rule), replaces that set.
   * Returns the index of the set.
   */
  add(set: AttributeSet, replace: boolean): number {
    // Bare defaults that update an existing configuration must not be overridden by one of its other sets.
    if (!set.id && !replace && !this.hasPlainBase && this.defaultId !== BOOTSTRAP_SET) {
      const before = this.sets;
      this.sets = [...changeUnconditionalSets(before, { set: set.values, remove: [] })];
      return this.sets.findIndex(({ values }) => !before.some((old) => old.values === values));
    }
    if (!replace && this.repeatsBase(set)) return 0;
    const id = set.id || (replace ? "" : this.defaultId);
    const existing = this.sets.find((other) => other.id === id && id !== "");
    const updated =
      existing && !replace ? { ...existing, values: { ...existing.values, ...set.values } } : { ...set, id };
    if (existing) this.sets = this.sets.map((other) => (other === existing ? updated : other));
    else this.sets.push(updated);
    return this.sets.indexOf(updated);
  }

  /**
   * Returns whether a set of defaults only repeats the single set that already exists. `finish` drops the id of a
   * single set of defaults, so a repeated statement is recognized by its values.
   */
  private repeatsBase({ values }: AttributeSet): boolean {
    const [only, another] = this.sets;
    return (
      this.defaultId !== BOOTSTRAP_SET &&
      !another &&
      this.hasPlainBase &&
      this.base.length > 0 &&
      deepEqual(only?.values, values)
    );
  }

  finish(): Options {
    // Agents look up their own property sets by id, such as `SAPHanaSR`. The id of a single set of defaults is dropped.
    return withoutDefaultId(this.sets, this.defaultId === BOOTSTRAP_SET ? BOOTSTRAP_SET : (this.sets[0]?.id ?? ""));
  }
}
