/**
 * What is said once and used again: `$NAME:key=value`, then `@NAME` or `@NAME:otherkey`; `$id=NAME ...`, then `$id-ref=NAME`.
 *
 * What refers to another part is read as if it said the same again, as in a CIB. A value that is given a name becomes a set of its own with
 * that name, so it stays in the configuration, and later lines can refer to it, too. Operations have no such name there: what refers to
 * those must be in the same text.
 */
import { type AttributeSet, allResources, type Configuration } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { type Problem, quoted, type Report } from "../common/problem.js";
import { isKeyword, isPair } from "./pairs.js";
import { setWords } from "./rule-words.js";
import { type Statement, splitStatements, type Word } from "./words.js";

/** Where a set can have a name. */
const SETS = ["params", "meta", "utilization", "attributes"];
const BODY = [...SETS, "op", "operations", "op_params", "op_meta"];
/** Before the first keyword. */
const INITIAL: Readonly<Record<string, string>> = { node: "attributes" };

const NAMED_VALUE = /^\$([\w.-]+):([^=]+)=/;
const REFERENCE = /^@([\w.-]+)(?::(.+))?$/;

/** `base`: what the text is laid over. */
export function withoutReferences(
  statements: readonly Statement[],
  base: Configuration,
  report: Report,
): readonly Statement[] {
  const known = new Map(namedSets(base).map((set) => [set.id, wordsOf(set)]));
  for (const statement of statements) for (const [name, words] of named(statement)) known.set(name, words);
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

function wordsOf(set: AttributeSet): readonly Word[] {
  const nothing = (_at: unknown, _message: string): Problem | undefined => undefined;
  const [_id, ...words] = setWords(set);
  return splitStatements(words.join(" "), nothing).flat();
}

/** Names and what they stand for: a value, a set up to the next keyword, or the operations of a resource. */
function named(statement: Statement): readonly (readonly [string, readonly Word[]])[] {
  return statement.flatMap((word, index): readonly (readonly [string, readonly Word[]])[] => {
    const [, name, key = ""] = isPair(word) ? (NAMED_VALUE.exec(word.text) ?? []) : [];
    if (name !== undefined) return [[name, [pair(word, key)]]];
    if (!word.text.startsWith("$id=")) return [];
    const isOfOperations = statement[index - 1]?.text === "operations";
    const rest = statement.slice(index + 1);
    const end = rest.findIndex((next) => isKeyword(next) && (isOfOperations ? SETS : BODY).includes(next.text));
    return [[word.text.slice("$id=".length), end < 0 ? rest : rest.slice(0, end)]];
  });
}

/** The value of that pair under another name. */
function pair(word: Word, key: string): Word {
  const text = `${key}${word.text.slice(word.equals)}`;
  return { ...word, text, equals: key.length };
}

class Resolver {
  constructor(
    private readonly known: ReadonlyMap<string, readonly Word[]>,
    private readonly report: Report,
  ) {}

  resolve(statement: Statement): Statement {
    const [first, ...rest] = statement;
    let section = INITIAL[first.text] ?? "params";
    const sets: Word[] = [];
    const words = rest.flatMap((word, index): readonly Word[] => {
      if (isKeyword(word) && BODY.includes(word.text)) section = word.text;
      if (isPair(word)) return this.pairOrSet(word, section, sets);
      // The second word behind `primitive` is its template.
      return index < 2 || word.quoted || !word.text.startsWith("@") ? [word] : this.value(word);
    });
    return [first, ...words, ...sets];
  }

  /** A value with a name goes into `sets`, where it can have one. */
  private pairOrSet(word: Word, section: string, sets: Word[]): readonly Word[] {
    if (word.text.startsWith("$id-ref=")) return this.find(word, word.text.slice("$id-ref=".length));
    const [, name, key = ""] = NAMED_VALUE.exec(word.text) ?? [];
    if (name === undefined) return [word];
    const plain = pair(word, key);
    if (!SETS.includes(section)) return [plain];
    const keyword = { text: section, at: word.at, equals: -1, quoted: false };
    sets.push(keyword, { ...keyword, text: `$id=${name}`, equals: "$id".length }, plain);
    return [];
  }

  private value(word: Word): readonly Word[] {
    const [, name = "", key] = REFERENCE.exec(word.text) ?? [];
    const pairs = this.find(word, name).filter(isPair);
    const [only, ...more] = pairs;
    if (only && more.length > 0) this.report(word.at, `${name} has several values: $id-ref=${name} takes them all`);
    return only ? [key === undefined ? only : pair(only, key)] : [];
  }

  private find(word: Word, name: string): readonly Word[] {
    const found = this.known.get(name);
    if (!found)
      this.report(word.at, `${quoted(word.text)}: nothing is called so`, nearestName(name, this.known.keys()));
    return found ?? [];
  }
}
