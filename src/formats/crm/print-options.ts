/** Prints rules and attribute sets in crm syntax. */

import type { AttributeSet, Condition, DateCondition, Options, Rule, Spelled } from "../../core/cib/configuration.js";
import { isPlain } from "../../core/cib/options/attribute-sets.js";
import { isMistypedScore } from "../../core/cib/validation/rules.js";
import type { Score } from "../../core/model/score.js";
import { spell } from "../common/spelling.js";
import { significantDateParts } from "./rules.js";
import { attributeName, compound, type Line, label, pair, type Token, valueReference, word } from "./tokens.js";

/** Returns the score as text, or `0` if there is none. As in crmsh, `INFINITY` is printed as `inf`. */
export function printScore(owner: Spelled & { readonly score?: Score }): string {
  return (spell(owner, "score") ?? "0").replace(/INFINITY$/, "inf");
}

/** Returns `NAME:` for a place where `SCORE:` is allowed too. A name that looks like a score is quoted. */
export function nameLabel(name: string): Token {
  return label(name, { isQuoted: isMistypedScore(name) || /^(mandatory|advisory)$/i.test(name) });
}

export function printPairs(values: Readonly<Record<string, string | undefined>>): Token[] {
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [pair(name, value)]));
}

/** Returns one section per attribute set. Plain options are printed as bare values. */
export function optionSections(keyword: Token, options: Options = []): Line[] {
  if (!isPlain(options)) return setSections(keyword, options);
  return options.map(({ values }) => [keyword, ...printPairs(values)]);
}

/** Returns one section per attribute set. Unlike `optionSections`, marks even plain options as a set. */
export function setSections(keyword: Token, options: Options = []): Line[] {
  return options.map((set) => [keyword, ...printAttributeSet(set)]);
}

/**
 * Returns `$id=ID SCORE: rule ... NAME=VALUE...`. At least one of id, score and rule is printed, to mark this as a set.
 */
function printAttributeSet(set: AttributeSet): Token[] {
  return [...(set.id ? [pair("$id", set.id)] : []), ...printAttributeSetWithoutId(set)];
}

/**
 * Returns the tokens of `printAttributeSet` without the id. Pairs that could be parsed as part of the rule precede it.
 */
export function printAttributeSetWithoutId(set: AttributeSet): Token[] {
  const { id, score, rule, values } = set;
  const scoreWords = score !== 0 || (!id && !rule) ? [label(printScore(set))] : [];
  const ruleWords: Line = rule ? ["rule", ...printRule(rule)] : [];
  const pairs = printPairs(values);
  const [firstName = ""] = Object.keys(values);
  return isAmbiguous(rule?.conditions.at(-1), firstName)
    ? [...scoreWords, ...pairs, ...ruleWords]
    : [...scoreWords, ...ruleWords, ...pairs];
}

/** Returns whether the parser would misplace the boundary between a condition and a following pair with this name. */
function isAmbiguous(condition: Condition | undefined, name: string): boolean {
  if (condition?.kind === "operation") return name === "interval";
  if (condition?.kind !== "date") return name === "value-source";
  const significant = significantDateParts(condition.operation);
  const ownNames = printDateCondition(condition).flatMap((token) => /^(\w+)=/.exec(token)?.[1] ?? []);
  return significant.includes(name) || ownNames.some((own) => !significant.includes(own));
}

/**
 * Returns the tokens of a rule. Omits the ids of rules and conditions. The parser restores them from the current
 * configuration.
 */
export function printRule(rule: Rule): Token[] {
  const { score, scoreAttribute, boolean, conditions } = rule;
  const scoreLabel = score === undefined ? [] : [label(printScore(rule))];
  return [
    ...printPairs({ $role: spell(rule, "role") }),
    ...(scoreAttribute === undefined ? scoreLabel : [nameLabel(scoreAttribute)]),
    ...conditions.flatMap((condition, index) => [...(index > 0 ? [boolean] : []), ...printCondition(condition)]),
  ];
}

function printCondition(condition: Condition): Token[] {
  switch (condition.kind) {
    case "rule":
      return ["(", ...printRule(condition), ")"];
    case "attribute": {
      const { operation, type, value = "", valueSource } = condition;
      const attribute = attributeName(condition.attribute);
      if (operation === "defined" || operation === "not_defined") return [operation, attribute];
      const comparison = compound(type ? `${type}:${operation}` : operation);
      const reference = valueSource && valueReference(valueSource, value);
      if (reference) return [attribute, comparison, reference];
      return [attribute, comparison, word(value), ...printPairs({ "value-source": valueSource })];
    }
    case "date":
      return printDateCondition(condition);
    case "resource": {
      const { class: agentClass, provider, type } = condition;
      return ["resource", word([agentClass, provider, type].map((part) => part ?? "*").join(":"))];
    }
    case "operation":
      return ["operation", word(condition.name), ...printPairs({ interval: spell(condition, "interval") })];
  }
}

function printDateCondition({ operation, start, end, duration, spec }: DateCondition): Token[] {
  const datePairs = printPairs(spec ?? duration ?? {});
  switch (operation) {
    case "lt":
      return ["date", "lt", word(end ?? ""), ...printPairs({ start }), ...datePairs];
    case "gt":
      return ["date", "gt", word(start ?? ""), ...printPairs({ end }), ...datePairs];
    case "in_range":
      return ["date", "in", ...printPairs({ start, end }), ...datePairs];
    case "date_spec":
      return ["date", "spec", ...printPairs({ start, end }), ...datePairs];
  }
}
