/**
 * Finds what a reference in crm syntax can name (crmsh's manual, "Attribute list references"):
 *
 * - an attribute set, a rule, a list of operations or a value, by the id that the text gives it;
 * - the first attribute set, the first rule or the operations of an object, by the id of that object;
 * - any of these by the id that crmsh generates and then prints, such as `db-meta_attributes` or `ban-rule-0`.
 */
import {
  allResources,
  type Configuration,
  type Options,
  type Primitive,
  type Rule,
  type Template,
} from "../../core/cib/configuration.js";
import { effectiveValues, isPlain } from "../../core/cib/options/attribute-sets.js";
import { type Statement, splitStatements, type Word } from "./lexer.js";
import { idInList } from "./operations.js";
import { isPair, isPairNamed, isWord, keywordOf, readDescription, readSections, type Section } from "./pairs.js";
import { printPairs, printRule } from "./print-options.js";
import { crmStatements, operationLine } from "./printer.js";
import { readRule } from "./rules.js";
import { formatLine, type Line } from "./tokens.js";

export type TargetKind = "set" | "rule" | "operations" | "value";

/** Keyed by `KIND ID`, or by `KEYWORD ID` for the first set of an object, as in `meta db`. */
export type Targets = ReadonlyMap<string, readonly Word[]>;

/** The keywords of an object's attribute sets, and the XML tags from which crmsh generates their ids. */
const SET_TAGS: Readonly<Record<string, string>> = {
  params: "instance_attributes",
  attributes: "instance_attributes",
  meta: "meta_attributes",
  utilization: "utilization",
};
export const SET_KEYWORDS = Object.keys(SET_TAGS);

const PRIMITIVE_KEYWORDS = ["params", "meta", "utilization", "operations", "op", "op_params", "op_meta"];

interface SplitStatement {
  /** The words before the first section. */
  readonly head: Statement;
  /** A statement that has no sections is returned as one, with the keyword `options`, or an empty one. */
  readonly sections: readonly Section[];
  /** True if the sections have real keywords, so that more can be added. */
  readonly canHoldSets: boolean;
}

export function splitStatement([keyword, ...words]: Statement): SplitStatement {
  const split = (start: number, keywords: readonly string[]): SplitStatement => {
    const { others } = readDescription(words.slice(start));
    const head: Statement = [keyword, ...words.slice(0, words.length - others.length)];
    return { head, sections: readSections(others, keywords[0] ?? "", keywords), canHoldSets: true };
  };
  const name = keywordOf(keyword);
  if (/^(primitive|resource|rsc_template)$/.test(name)) return split(2, PRIMITIVE_KEYWORDS);
  if (/^(clone|ms|master)$/.test(name)) return split(2, ["params", "meta"]);
  if (name === "node") return split(isNodeId(words[0]) ? 2 : 1, ["attributes", "utilization"]);
  const end = words.findIndex((word, index) => index > 0 && (isPair(word) || /^(meta|params)$/.test(keywordOf(word))));
  if (name === "group") return split(end < 0 ? words.length : end, ["params", "meta"]);
  const hasOptions = /^(property|rsc_defaults|op_defaults|alert)$/.test(name);
  return {
    head: [keyword],
    sections: [{ keyword: hasOptions ? "options" : "", at: keyword.at, words }],
    canHoldSets: false,
  };
}

/** Returns whether the word is the `ID:` or `$id=ID` that may precede the name of a node. */
export function isNodeId(word: Word | undefined): word is Word {
  return word !== undefined && (/^[^:]+:$/.test(word.text) || isPairNamed(word, "$id"));
}

/** Parses the name of `$ID:NAME=VALUE` or `$NAME=VALUE`. */
export function parseNamedValue(word: Word): { readonly id: string; readonly name: string } | undefined {
  const [, id, name = id] =
    /^\$(?!(?:id|id-ref|role)=)([\w.-]+)(?::([^=]+))?=/.exec(isPair(word) ? word.text : "") ?? [];
  return id === undefined || name === undefined ? undefined : { id, name };
}

export function renamePair(word: Word, name: string): Word {
  return { ...word, text: `${name}${word.text.slice(word.equals)}`, equals: name.length };
}

type Target = readonly [key: string, words: readonly Word[]];

export function findTargets(statements: readonly Statement[]): Targets {
  return new Map(statements.flatMap(statementTargets));
}

function statementTargets(statement: Statement): readonly Target[] {
  const { head, sections, canHoldSets } = splitStatement(statement);
  const isNode = isWord(head[0], "node");
  const owner = (statement[isNode && isNodeId(statement[1]) ? 2 : 1]?.text ?? "").replace(/:.*$/, "");
  const isOptionStatement = /^(property|rsc_defaults|op_defaults)$/.test(keywordOf(head[0]));
  return [
    ...(isOptionStatement ? setTargets(owner, statement.slice(statement[1]?.text.endsWith(":") ? 2 : 1)) : []),
    ...(canHoldSets ? sections.flatMap((section) => sectionTargets(owner, section, sections)) : []),
    ...(canHoldSets ? operationTargets(owner, sections) : ruleTargets(owner, statement)),
  ];
}

/** Returns the generated id at this index. crmsh numbers the generated ids after the first: `ID`, `ID-0`, `ID-1`. */
function numbered(id: string, index: number): string {
  return index === 0 ? id : `${id}-${index - 1}`;
}

function sectionTargets(owner: string, section: Section, sections: readonly Section[]): readonly Target[] {
  const { keyword, words } = section;
  if (keyword === "operations" || keyword === "op") return [];
  const index = sections.filter((other) => other.keyword === keyword).indexOf(section);
  const generatedId = numbered(`${owner}-${SET_TAGS[keyword] ?? keyword}`, index);
  return [
    ...(index === 0 ? [[`${keyword} ${owner}`, words] as const] : []),
    ...setTargets(generatedId, words),
    ...ruleTargets(ownId(words) ?? generatedId, words),
  ];
}

function setTargets(generatedId: string, words: readonly Word[]): readonly Target[] {
  const id = ownId(words) ?? generatedId;
  const values = words.filter(isPair).map((word): Target => {
    const valueId = parseNamedValue(word)?.id ?? `${id}-${word.text.slice(0, word.equals)}`;
    return [`value ${valueId}`, [word]];
  });
  return [[`set ${id}`, words], ...values];
}

function operationTargets(owner: string, sections: readonly Section[]): readonly Target[] {
  const listWords = sections.find(({ keyword }) => keyword === "operations")?.words ?? [];
  const operations = sections
    .filter(({ keyword }) => /^op(_|$)/.test(keyword))
    .flatMap(({ keyword, at, words }) => [{ text: keyword, at, equals: -1, quoted: false }, ...words])
    .filter((word) => !isPairNamed(word, "id"));
  const words = [...listWords, ...operations];
  const ids = words.length === 0 ? [] : [owner, ownId(listWords) ?? `${owner}-operations`];
  return ids.map((id) => [`operations ${id}`, words]);
}

function ruleTargets(owner: string, words: readonly Word[]): readonly Target[] {
  const starts = words.flatMap((word, index) => (isWord(word, "rule") ? [index + 1] : []));
  let generatedIds = 0;
  return starts.flatMap((start, index) => {
    const end = readRule(words, start, words[start - 1] as Word, () => undefined, { pairsFollow: true })?.next;
    const ruleWords = words.slice(start, end ?? start + 1);
    const id = ownId(ruleWords) ?? numbered(`${owner}-rule`, generatedIds++);
    return [id, ...(index === 0 ? [owner] : [])].map((name): Target => [`rule ${name}`, ruleWords]);
  });
}

function ownId([first]: readonly Word[]): string | undefined {
  return first && isPairNamed(first, "$id") ? first.text.slice(first.equals + 1) : undefined;
}

/** Returns the targets in a stored configuration: those in its printed text, and those whose ids are not printed. */
export function storedTargets(configuration: Configuration): Targets {
  const printed = crmStatements(configuration, {}).map(({ lines }) => lines.join(" "));
  const resources = [...allResources(configuration), ...(configuration.templates ?? [])];
  const locationRules = configuration.constraints.flatMap((each) => (each.kind === "location-rule" ? each.rules : []));
  const sets = resources.flatMap(({ params = [], meta }) => [...params, ...meta]);
  const rules: readonly Rule[] = [...locationRules, ...sets.flatMap(({ rule }) => rule ?? [])];
  return new Map([
    ...findTargets(splitStatements(printed.join("\n"), () => undefined)),
    ...rules.map((rule): Target => [`rule ${rule.id}`, toWords(printRule(rule))]),
    ...resources.flatMap((each) => (each.kind === "primitive" || each.kind === "template" ? namedList(each) : [])),
    ...resources.flatMap(({ id, params, meta }) => [...reunited("params", id, params), ...reunited("meta", id, meta)]),
  ]);
}

/** Recovers the id of a list of operations from the id of its first operation. */
function namedList({ operations }: Primitive | Template): readonly Target[] {
  const [first] = operations;
  const suffix = first && idInList("_", first).slice(1);
  if (!suffix || !first.id?.endsWith(suffix)) return [];
  return [[`operations ${first.id.slice(0, -suffix.length)}`, toWords(operations.flatMap(operationLine))]];
}

/**
 * Returns reference targets that combine an object's sets, or none unless the sets were only split for named values.
 * Named values are stored in sets of their own, but a reference to their object includes them.
 */
function reunited(keyword: string, owner: string, sets: Options = []): readonly Target[] {
  const isSplit = sets.every(
    ({ id, score, rule, values }) => !rule && score === 0 && (!id || Object.keys(values).length === 1),
  );
  if (!isSplit || isPlain(sets)) return [];
  const words = toWords(printPairs(effectiveValues(sets)));
  return [`${keyword} ${owner}`, `set ${owner}-${SET_TAGS[keyword]}`].map((key) => [key, words]);
}

/**
 * Returns the words that the lexer reads from a printed line. The leading word keeps a rule that starts with `#uname`
 * from being read as a comment.
 */
function toWords(line: Line): readonly Word[] {
  return splitStatements(`words ${formatLine(line)}`, () => undefined)
    .flat()
    .slice(1);
}
