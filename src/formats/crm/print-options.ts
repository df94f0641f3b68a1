/** Prints rules and attribute sets in crm syntax. */
import type { AttributeSet, Condition, DateCondition, Options, Rule, Values } from "../../core/cib/configuration.js";
import { isPlain } from "../../core/cib/options/attribute-sets.js";
import { formatDuration } from "../../core/model/duration.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import { quoteValue } from "./lexer.js";
import { significantDateParts } from "./rules.js";

export function printScore(score: Score): string {
  if (score >= INFINITY) return "inf";
  return score <= -INFINITY ? "-inf" : String(score);
}

export function printPairs(values: Values): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${quoteValue(value)}`);
}

/** One section per attribute set. Plain options are printed as bare values. */
export function optionSections(keyword: string, options: Options = []): string[] {
  if (!isPlain(options)) return setSections(keyword, options);
  return options.map(({ values }) => [keyword, ...printPairs(values)].join(" "));
}

/** Like `optionSections`, but marks even plain options as a set. */
export function setSections(keyword: string, options: Options = []): string[] {
  return options.map((set) => [keyword, ...printAttributeSet(set)].join(" "));
}

/** `$id=ID SCORE: rule ... NAME=VALUE...`. At least one of id, score and rule is printed, to mark this as a set. */
function printAttributeSet({ id, score, rule, values }: AttributeSet): string[] {
  const idWords = id ? [`$id=${quoteValue(id)}`] : [];
  return [...idWords, ...printAttributeSetWithoutId({ id, score, rule, values })];
}

/** Like `printAttributeSet`, but without the id. Pairs that could be parsed as part of the rule precede it. */
export function printAttributeSetWithoutId({ id, score, rule, values }: AttributeSet): string[] {
  const scoreWords = score !== 0 || (!id && !rule) ? [`${printScore(score)}:`] : [];
  const ruleWords = rule ? ["rule", ...printRule(rule)] : [];
  const pairs = printPairs(values);
  const [firstName = ""] = Object.keys(values);
  return isAmbiguous(rule?.conditions.at(-1), firstName)
    ? [...scoreWords, ...pairs, ...ruleWords]
    : [...scoreWords, ...ruleWords, ...pairs];
}

/** Whether the parser would misplace the boundary between a condition and a following pair with this name. */
function isAmbiguous(condition: Condition | undefined, name: string): boolean {
  if (condition?.kind === "operation") return name === "interval";
  if (condition?.kind !== "date") return name === "value-source";
  const significant = significantDateParts(condition.operation);
  const ownNames = printDateCondition(condition).flatMap((word) => /^(\w+)=/.exec(word)?.[1] ?? []);
  return significant.includes(name) || ownNames.some((own) => !significant.includes(own));
}

/** Omits the ids of rules and conditions. The parser restores them from the current configuration. */
export function printRule({ role, score, scoreAttribute, boolean, conditions }: Rule): string[] {
  const scoreText = scoreAttribute ?? (score === undefined ? undefined : printScore(score));
  return [
    ...(role ? [`$role=${role}`] : []),
    ...(scoreText === undefined ? [] : [`${scoreText}:`]),
    ...conditions.flatMap((condition, index) => [...(index > 0 ? [boolean] : []), ...printCondition(condition)]),
  ];
}

function printCondition(condition: Condition): string[] {
  switch (condition.kind) {
    case "rule":
      return ["(", ...printRule(condition), ")"];
    case "attribute": {
      const { operation, type, value = "", valueSource } = condition;
      const attribute = printAttribute(condition.attribute);
      if (operation === "defined" || operation === "not_defined") return [operation, attribute];
      const comparison = type ? `${type}:${operation}` : operation;
      if (valueSource && /^[\w.-]+$/.test(value)) return [attribute, comparison, `${valueSource}{${value}}`];
      return [attribute, comparison, quoteValue(value), ...(valueSource ? [`value-source=${valueSource}`] : [])];
    }
    case "date":
      return printDateCondition(condition);
    case "resource": {
      const { class: agentClass, provider, type } = condition;
      return ["resource", quoteValue([agentClass, provider, type].map((part) => part ?? "*").join(":"))];
    }
    case "operation": {
      const { name, interval } = condition;
      return [
        "operation",
        quoteValue(name),
        ...(interval === undefined ? [] : [`interval=${formatDuration(interval)}`]),
      ];
    }
  }
}

function printDateCondition({ operation, start, end, duration, spec }: DateCondition): string[] {
  const optionalPair = (name: string, value: string | undefined) =>
    value === undefined ? [] : [`${name}=${quoteValue(value)}`];
  const datePairs = printPairs(spec ?? duration ?? {});
  switch (operation) {
    case "lt":
      return ["date", "lt", quoteValue(end ?? ""), ...optionalPair("start", start), ...datePairs];
    case "gt":
      return ["date", "gt", quoteValue(start ?? ""), ...optionalPair("end", end), ...datePairs];
    case "in_range":
      return ["date", "in", ...optionalPair("start", start), ...optionalPair("end", end), ...datePairs];
    case "date_spec":
      return ["date", "spec", ...optionalPair("start", start), ...optionalPair("end", end), ...datePairs];
  }
}

const RULE_WORDS = ["date", "defined", "not_defined", "resource", "operation", "and", "or", "rule", "lifetime"];
/** Keywords that start a new section of a resource statement. */
const SECTION_WORDS = [
  ...["params", "meta", "utilization", "attributes", "operations", "op", "op_params", "op_meta"],
  ...["docker", "podman", "rkt", "network", "port-mapping", "storage", "storage-mapping", "primitive"],
];
const RESERVED_WORDS = new Set([...RULE_WORDS, ...SECTION_WORDS]);

/** Quotes an attribute name that would be parsed as a keyword or a score. */
function printAttribute(attribute: string): string {
  const plain =
    /^[#A-Za-z_][\w#.:-]*$/.test(attribute) && !attribute.endsWith(":") && !RESERVED_WORDS.has(attribute.toLowerCase());
  return plain ? attribute : `"${attribute.replace(/["\\]/g, "\\$&")}"`;
}
