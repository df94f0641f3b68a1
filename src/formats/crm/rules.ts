/**
 * Parses rules in crm syntax.
 *
 *     rule [$id=ID] [$role=ROLE] [SCORE:|ATTRIBUTE:] EXPRESSION [and|or EXPRESSION...]
 *
 * An expression is `ATTRIBUTE [TYPE:]OPERATION VALUE`, `defined ATTRIBUTE`, `date lt END`, `date gt START`, `date in
 * start=START end=END` or `date spec hours=9-16`. VALUE may be `param{NAME}` or `meta{NAME}`.
 *
 * Quorate adds `resource CLASS:PROVIDER:TYPE`, `operation NAME [interval=TIME]` and nested rules in parentheses.
 */

import type {
  AttributeCondition,
  Condition,
  DateCondition,
  ResourceCondition,
  Rule,
  Values,
} from "../../core/cib/configuration.js";
import { LIMITS, nestingError } from "../../core/cib/validation/limits.js";
import { isMistypedScore } from "../../core/cib/validation/rules.js";
import { parseDuration } from "../../core/model/duration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import { parseRole, type Role } from "../../core/model/role.js";
import type { Score } from "../../core/model/score.js";
import { VALUE_SOURCES, VALUE_TYPES } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { type Position, quoted, type ReportProblem } from "../common/problem.js";
import { withSpelling } from "../common/spelling.js";
import type { Word } from "./lexer.js";
import { isPair, isPairNamed, isWord, keywordOf, labelOf, parseScoreWord, writtenScore } from "./pairs.js";

const COMPARISONS = ["lt", "gt", "lte", "gte", "eq", "ne"] as const;
const UNARY_OPERATIONS = ["defined", "not_defined"] as const;
const DATE_OPERATIONS: Readonly<Record<string, DateCondition["operation"]>> = {
  lt: "lt",
  gt: "gt",
  in: "in_range",
  in_range: "in_range",
  spec: "date_spec",
  date_spec: "date_spec",
};

/** The pairs that may follow a date expression. Any other pair ends the rule. */
const DATE_PARTS: readonly string[] = [
  ...["hours", "monthdays", "weekdays", "yeardays", "yearsdays", "months", "weeks", "years", "weekyears", "moon"],
  ...["days", "minutes", "seconds", "start", "end"],
];

/**
 * Returns the pairs that belong to a date expression even where they could also be the options that the rule applies
 * to.
 */
export function significantDateParts(operation: DateCondition["operation"]): readonly string[] {
  if (operation === "in_range") return DATE_PARTS;
  return operation === "date_spec" ? DATE_PARTS.filter((part) => part !== "start" && part !== "end") : [];
}

export interface ParsedRule {
  readonly rule: Rule;
  /** The index of the first word after the rule. */
  readonly next: number;
}

/**
 * Parses from index `start`, the word after `keyword`. Returns undefined after reporting a syntax error.
 * `pairsFollow` says that the rule is followed by the options that it applies to.
 */
export function readRule(
  words: readonly Word[],
  start: number,
  keyword: Word,
  report: ReportProblem,
  { pairsFollow = false } = {},
): ParsedRule | undefined {
  return new RuleReader(words, start, keyword, report, pairsFollow).read();
}

class RuleSyntaxError extends Error {}

class RuleReader {
  private depth = 0;

  constructor(
    private readonly words: readonly Word[],
    private nextIndex: number,
    private lastWord: Word,
    private readonly report: ReportProblem,
    private readonly pairsFollow: boolean,
  ) {}

  read(): ParsedRule | undefined {
    try {
      return { rule: this.readRule(), next: this.nextIndex };
    } catch (error) {
      if (error instanceof RuleSyntaxError) return undefined;
      throw error;
    }
  }

  private peek(): Word | undefined {
    return this.words[this.nextIndex];
  }

  private take(description: string): Word {
    const word = this.words[this.nextIndex++];
    if (!word) this.fail(this.lastWord.at, `${description} is missing after ${this.lastWord.text}`);
    this.lastWord = word;
    return word;
  }

  private fail(at: Position, message: string, hint?: string): never {
    this.report(at, message, hint);
    throw new RuleSyntaxError();
  }

  private readRule(): Rule {
    // Validation has the exact limit. This one keeps the recursion from overflowing the stack.
    if (++this.depth > LIMITS.depth) this.fail(this.lastWord.at, nestingError("the rule"));
    const { id, role, roleText } = this.readHeader();
    const written = { role: roleText, score: writtenScore(this.peek()) };
    const scoreFields = this.readScore();
    const conditions = [this.readCondition()];
    let boolean: Rule["boolean"] | undefined;
    for (let word = this.peek(); isWord(word, "and") || isWord(word, "or"); word = this.peek()) {
      const { at } = this.take("and");
      const text = keywordOf(word);
      if (boolean !== undefined && boolean !== text)
        this.fail(at, "cannot mix `and` and `or` in one rule: group the expressions with ( )");
      boolean = text as Rule["boolean"];
      conditions.push(this.readCondition());
    }
    const fields = { id: id ?? "", boolean: boolean ?? "and", ...scoreFields, ...defined({ role }), conditions };
    this.depth--;
    return withSpelling({ kind: "rule", ...fields }, written);
  }

  private readHeader(): { id?: string; role?: Role; roleText?: string } {
    const header: { id?: string; role?: Role; roleText?: string } = {};
    for (let word = this.peek(); word && isPair(word) && /^(\$|role=)/.test(word.text); word = this.peek()) {
      const { name, value, at } = this.readPair();
      if (name === "$id") header.id = value;
      else if (name === "$role" || name === "role") {
        header.role = parseRole(value) ?? this.fail(at, `unknown role ${quoted(value)}`);
        header.roleText = value;
      } else this.fail(at, `unknown rule option ${quoted(name)}`, nearestName(name, ["$id", "$role"]));
    }
    return header;
  }

  private readScore(): { score?: Score; scoreAttribute?: string } {
    const name = labelOf(this.peek());
    if (name === undefined) return {};
    const word = this.take("a score");
    const score = word.quoted ? undefined : parseScoreWord(word);
    if (score !== undefined) return { score };
    if (!word.quoted && isMistypedScore(name)) {
      const message = `${quoted(name)} must be a score, such as 100 or -inf; if it is a node attribute, put it in quotes`;
      this.fail(word.at, message);
    }
    return { scoreAttribute: name };
  }

  private readCondition(): Condition {
    const word = this.peek();
    if (isWord(word, "(")) return this.readNestedRule();
    // `resource` and `operation` are also valid names of node attributes.
    const next = this.words[this.nextIndex + 1];
    if (parseComparison(next) && !next?.quoted && !isWord(word, "date")) return this.readAttribute();
    if (isWord(word, "date")) return this.readDate();
    if (isWord(word, "resource")) return this.readResource();
    if (isWord(word, "operation")) return this.readOperation();
    return this.readAttribute();
  }

  private readNestedRule(): Rule {
    this.take("(");
    const rule = this.readRule();
    const end = this.take(")");
    if (!isWord(end, ")")) this.fail(end.at, `expected ) but found ${quoted(end.text)}`);
    return rule;
  }

  private readAttribute(): AttributeCondition {
    const first = this.take("an expression");
    const unaryOperation = UNARY_OPERATIONS.find((name) => isWord(first, name));
    if (unaryOperation) {
      const attribute = this.take("an attribute").text;
      return { kind: "attribute", id: "", attribute, operation: unaryOperation };
    }
    const comparison = this.readComparison(this.take("a comparison"));
    return { kind: "attribute", id: "", attribute: first.text, ...comparison, ...this.readValue() };
  }

  private readValue(): Pick<AttributeCondition, "value" | "valueSource"> {
    const word = this.take("a value");
    const [, sourceName, name] = /^(\w+)\{(.*)\}$/s.exec(word.quoted ? "" : word.text) ?? [];
    const valueSource = VALUE_SOURCES.find((source) => source === sourceName);
    if (valueSource && name !== undefined) return { value: name, valueSource };
    return { value: word.text, ...defined({ valueSource: this.readValueSource() }) };
  }

  private readComparison(word: Word): Pick<AttributeCondition, "operation" | "type"> {
    const comparison = parseComparison(word);
    if (comparison) return comparison;
    const validOperations = [...COMPARISONS, ...UNARY_OPERATIONS];
    const message = `${quoted(word.text)} must be a comparison (${COMPARISONS.join(", ")}) with an optional type prefix (${VALUE_TYPES.join(":, ")}:)`;
    return this.fail(word.at, message, nearestName(word.text.replace(/^.*:/s, ""), validOperations));
  }

  private readValueSource(): AttributeCondition["valueSource"] | undefined {
    if (!isPairNamed(this.peek(), "value-source")) return undefined;
    const { value, at } = this.readPair();
    return (
      VALUE_SOURCES.find((name) => name === value) ??
      this.fail(at, `value-source must be one of ${VALUE_SOURCES.join(", ")}`)
    );
  }

  private readDate(): DateCondition {
    this.take("date");
    const word = this.take("lt, gt, in or spec");
    const name = word.text.toLowerCase();
    const operation = getOwn(DATE_OPERATIONS, name);
    if (!operation) {
      const words = ["lt", "gt", "in", "spec"];
      this.fail(word.at, `${quoted(word.text)} must be one of ${words.join(", ")}`, nearestName(word.text, words));
    }
    const bound: Values =
      operation === "lt"
        ? { end: this.take("a time").text }
        : operation === "gt"
          ? { start: this.take("a time").text }
          : {};
    const { start, end, ...dateFields } = { ...this.readDateParts(operation), ...bound };
    const optionalFields =
      Object.keys(dateFields).length > 0 ? { [operation === "date_spec" ? "spec" : "duration"]: dateFields } : {};
    return { kind: "date", id: "", operation, ...defined({ start, end }), ...optionalFields };
  }

  private readDateParts(operation: DateCondition["operation"]): Values {
    const names = this.pairsFollow ? significantDateParts(operation) : DATE_PARTS;
    const parts: Record<string, string> = {};
    while (names.some((name) => isPairNamed(this.peek(), name))) {
      const { name, value } = this.readPair();
      // `yearsdays` is the spelling of crmsh's manual.
      parts[name === "yearsdays" ? "yeardays" : name] = value;
    }
    return parts;
  }

  /** Returns the condition for `resource CLASS:PROVIDER:TYPE`, where `*` matches anything. */
  private readResource(): ResourceCondition {
    this.take("resource");
    const { text, at } = this.take("CLASS:PROVIDER:TYPE");
    const components = text.split(":");
    if (components.length !== 3) this.fail(at, `${quoted(text)} must be CLASS:PROVIDER:TYPE, where * matches anything`);
    const [agentClass, provider, type] = components.map((part) => (part === "*" ? undefined : part));
    return { kind: "resource", id: "", ...defined({ class: agentClass, provider, type }) };
  }

  private readOperation(): Condition {
    this.take("operation");
    const name = this.take("the name of an operation").text;
    if (!isPairNamed(this.peek(), "interval")) return { kind: "operation", id: "", name };
    const { value, at } = this.readPair();
    const interval =
      parseDuration(value) ?? this.fail(at, `interval is ${quoted(value)}, but must be a duration such as 10s`);
    return withSpelling({ kind: "operation", id: "", name, interval }, { interval: value });
  }

  private readPair() {
    const { text, equals, at } = this.take("NAME=VALUE");
    return { name: text.slice(0, equals), value: text.slice(equals + 1), at };
  }
}

/** Parses `[TYPE:]OPERATION`, such as `eq` or `number:gt`. */
function parseComparison(word: Word | undefined): Pick<AttributeCondition, "operation" | "type"> | undefined {
  const [, typeText, operationText] = /^(?:([^:]*):)?(.*)$/s.exec(word?.text.toLowerCase() ?? "") ?? [];
  const type = VALUE_TYPES.find((name) => name === typeText);
  const operation = COMPARISONS.find((name) => name === operationText);
  return operation && (type || typeText === undefined) ? { operation, ...defined({ type }) } : undefined;
}
