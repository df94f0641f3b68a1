/**
 * Expands references in crm syntax. `$NAME:key=value` defines a value for `@NAME` or `@NAME:otherkey`, and `$id=NAME`
 * defines a set for `$id-ref=NAME`.
 *
 * A reference is replaced by a copy of its target. A named value becomes an attribute set with that id, so it is stored
 * in the configuration and later commands can refer to it. Operation lists have no stored id, so they can be referenced
 * only within the same text.
 */
import { type AttributeSet, allResources, type Configuration } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { type Problem, quoted, type ReportProblem } from "../common/problem.js";
import { type Statement, splitStatements, type Word } from "./lexer.js";
import { isKeyword, isPair } from "./pairs.js";
import { printAttributeSet } from "./print-options.js";

/** The sections whose attribute sets can have an id. */
const SET_KEYWORDS = ["params", "meta", "utilization", "attributes"];
const SECTION_KEYWORDS = [...SET_KEYWORDS, "op", "operations", "op_params", "op_meta"];
/** The section of the words before the first keyword, by statement. Default: `params`. */
const INITIAL_SECTIONS: Readonly<Record<string, string>> = { node: "attributes" };

const NAMED_VALUE = /^\$([\w.-]+):([^=]+)=/;
const REFERENCE = /^@([\w.-]+)(?::(.+))?$/;

/** References may also name attribute sets of `base`. */
export function expandReferences(
  statements: readonly Statement[],
  base: Configuration,
  report: ReportProblem,
): readonly Statement[] {
  const known = new Map(namedSets(base).map((set) => [set.id, toWords(set)]));
  for (const statement of statements) for (const [name, words] of findDefinitions(statement)) known.set(name, words);
  return statements.map((statement) => new Resolver(known, report).resolve(statement));
}

function namedSets(base: Configuration): readonly AttributeSet[] {
  const owners: readonly object[] = [
    base,
    ...Object.values(base.nodes),
    ...(base.templates ?? []),
    ...allResources(base),
  ];
  const sets = owners.flatMap((owner) => Object.entries(owner).filter(([key]) => key.endsWith("Sets")));
  return sets.flatMap(([, list]) => list as readonly AttributeSet[]).filter(({ id }) => id !== "");
}

function toWords(set: AttributeSet): readonly Word[] {
  const ignoreProblem = (_at: unknown, _message: string): Problem | undefined => undefined;
  const [_id, ...words] = printAttributeSet(set);
  return splitStatements(words.join(" "), ignoreProblem).flat();
}

/** The names that a statement defines, each with its words: one pair, one attribute set or a list of operations. */
function findDefinitions(statement: Statement): readonly (readonly [string, readonly Word[]])[] {
  return statement.flatMap((word, index): readonly (readonly [string, readonly Word[]])[] => {
    const [, name, key = ""] = isPair(word) ? (NAMED_VALUE.exec(word.text) ?? []) : [];
    if (name !== undefined) return [[name, [renamePair(word, key)]]];
    if (!word.text.startsWith("$id=")) return [];
    const namesOperations = statement[index - 1]?.text === "operations";
    const rest = statement.slice(index + 1);
    const end = rest.findIndex(
      (next) => isKeyword(next) && (namesOperations ? SET_KEYWORDS : SECTION_KEYWORDS).includes(next.text),
    );
    return [[word.text.slice("$id=".length), end < 0 ? rest : rest.slice(0, end)]];
  });
}

/** Returns the pair with its name replaced by `key`. */
function renamePair(word: Word, key: string): Word {
  const text = `${key}${word.text.slice(word.equals)}`;
  return { ...word, text, equals: key.length };
}

class Resolver {
  constructor(
    private readonly known: ReadonlyMap<string, readonly Word[]>,
    private readonly report: ReportProblem,
  ) {}

  resolve(statement: Statement): Statement {
    const [first, ...rest] = statement;
    let section = INITIAL_SECTIONS[first.text] ?? "params";
    const sets: Word[] = [];
    const words = rest.flatMap((word, index): readonly Word[] => {
      if (isKeyword(word) && SECTION_KEYWORDS.includes(word.text)) section = word.text;
      if (isPair(word)) return this.resolvePair(word, section, sets);
      // In `primitive ID @NAME`, the word names a template and is not a reference.
      return index < 2 || word.quoted || !word.text.startsWith("@") ? [word] : this.resolveValue(word);
    });
    return [first, ...words, ...sets];
  }

  /** Moves a named value into a new attribute set in `sets`, if its section supports sets. */
  private resolvePair(word: Word, section: string, sets: Word[]): readonly Word[] {
    if (word.text.startsWith("$id-ref=")) return this.find(word, word.text.slice("$id-ref=".length));
    const [, name, key = ""] = NAMED_VALUE.exec(word.text) ?? [];
    if (name === undefined) return [word];
    const plain = renamePair(word, key);
    if (!SET_KEYWORDS.includes(section)) return [plain];
    const keyword = { text: section, at: word.at, equals: -1, quoted: false };
    sets.push(keyword, { ...keyword, text: `$id=${name}`, equals: "$id".length }, plain);
    return [];
  }

  private resolveValue(word: Word): readonly Word[] {
    const [, name = "", key] = REFERENCE.exec(word.text) ?? [];
    const pairs = this.find(word, name).filter(isPair);
    const [only, ...more] = pairs;
    if (only && more.length > 0)
      this.report(word.at, `${name} has several values: use $id-ref=${name} to refer to all of them`);
    return only ? [key === undefined ? only : renamePair(only, key)] : [];
  }

  private find(word: Word, name: string): readonly Word[] {
    const found = this.known.get(name);
    if (!found)
      this.report(word.at, `${quoted(word.text)} refers to an undefined name`, nearestName(name, this.known.keys()));
    return found ?? [];
  }
}
