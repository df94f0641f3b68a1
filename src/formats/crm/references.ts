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
  const definitions = new Map(namedSets(base).map((set) => [set.id, toWords(set)]));
  for (const statement of statements)
    for (const [name, words] of findDefinitions(statement)) definitions.set(name, words);
  return statements.map((statement) => new ReferenceResolver(definitions, report).resolve(statement));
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
    const isOperationList = statement[index - 1]?.text === "operations";
    const rest = statement.slice(index + 1);
    const end = rest.findIndex(
      (next) => isKeyword(next) && (isOperationList ? SET_KEYWORDS : SECTION_KEYWORDS).includes(next.text),
    );
    return [[word.text.slice("$id=".length), end < 0 ? rest : rest.slice(0, end)]];
  });
}

/** Returns the pair with its name replaced by `key`. */
function renamePair(word: Word, key: string): Word {
  const text = `${key}${word.text.slice(word.equals)}`;
  return { ...word, text, equals: key.length };
}

class ReferenceResolver {
  constructor(
    private readonly definitions: ReadonlyMap<string, readonly Word[]>,
    private readonly report: ReportProblem,
  ) {}

  resolve(statement: Statement): Statement {
    const [first, ...rest] = statement;
    let section = INITIAL_SECTIONS[first.text] ?? "params";
    const setWords: Word[] = [];
    const words = rest.flatMap((word, index): readonly Word[] => {
      if (isKeyword(word) && SECTION_KEYWORDS.includes(word.text)) section = word.text;
      if (isPair(word)) return this.resolvePair(word, section, setWords);
      // In `primitive ID @NAME`, the word names a template and is not a reference.
      return index < 2 || word.quoted || !word.text.startsWith("@") ? [word] : this.resolveValue(word);
    });
    return [first, ...words, ...setWords];
  }

  /** Moves a named value into a new attribute set in `setWords`, if its section supports sets. */
  private resolvePair(word: Word, section: string, setWords: Word[]): readonly Word[] {
    if (word.text.startsWith("$id-ref=")) return this.findDefinition(word, word.text.slice("$id-ref=".length));
    const [, name, key = ""] = NAMED_VALUE.exec(word.text) ?? [];
    if (name === undefined) return [word];
    const plainPair = renamePair(word, key);
    if (!SET_KEYWORDS.includes(section)) return [plainPair];
    const keyword = { text: section, at: word.at, equals: -1, quoted: false };
    setWords.push(keyword, { ...keyword, text: `$id=${name}`, equals: "$id".length }, plainPair);
    return [];
  }

  private resolveValue(word: Word): readonly Word[] {
    const [, name = "", key] = REFERENCE.exec(word.text) ?? [];
    const pairs = this.findDefinition(word, name).filter(isPair);
    const [firstPair, ...otherPairs] = pairs;
    if (firstPair && otherPairs.length > 0)
      this.report(word.at, `${name} has several values: use $id-ref=${name} to refer to all of them`);
    return firstPair ? [key === undefined ? firstPair : renamePair(firstPair, key)] : [];
  }

  private findDefinition(word: Word, name: string): readonly Word[] {
    const definition = this.definitions.get(name);
    if (!definition)
      this.report(
        word.at,
        `${quoted(word.text)} refers to an undefined name`,
        nearestName(name, this.definitions.keys()),
      );
    return definition ?? [];
  }
}
