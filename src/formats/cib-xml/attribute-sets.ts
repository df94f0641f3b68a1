/**
 * Parses attribute sets and rules (Pacemaker Explained, "Rules" and "Reusing Parts of the Configuration"). An element
 * with `id-ref` is replaced by a copy of its target.
 */

import type {
  AttributeCondition,
  AttributeSet,
  Condition,
  DateCondition,
  OperationCondition,
  Options,
  ResourceCondition,
  Rule,
  Values,
} from "../../core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../core/cib/options/attribute-sets.js";
import { ATTRIBUTE_OPERATIONS, DATE_OPERATIONS, VALUE_SOURCES, VALUE_TYPES } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { withSpelling } from "../common/spelling.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { type ElementReader, writtenIn } from "./attribute-values.js";

/**
 * Returns the options in the children of `parent` that have this tag. A single set without a rule becomes plain. Its id
 * and score are kept in the XML notes.
 */
export function readOptions(reader: ElementReader, parent: XmlElement | undefined, tag: string): Options {
  const sets = readSets(reader, parent, tag);
  return sets.length === 1 && !sets[0]?.rule ? optionsOf(effectiveValues(sets)) : sets;
}

export function readSets(reader: ElementReader, parent: XmlElement | undefined, tag: string): readonly AttributeSet[] {
  return childrenOf(parent, tag).map((child) => readSet(reader, child));
}

function readSet(reader: ElementReader, original: XmlElement): AttributeSet {
  const set = reader.resolve(original);
  const rule = childOf(set, "rule");
  const isReference = set !== original;
  const parsed = {
    id: isReference ? "" : (set.attributes.id ?? ""),
    score: reader.score(set) ?? 0,
    ...(rule ? { rule: isReference ? withoutIds(readRule(reader, rule)) : readRule(reader, rule) } : {}),
    values: readPairs(reader, set),
  };
  return parsed.score === 0 ? parsed : withSpelling(parsed, writtenIn(set));
}

/**
 * Returns the values of a set's `<nvpair>` elements, by name. If a name occurs more than once, the first value wins. A
 * pair without a value has no effect.
 */
function readPairs(reader: ElementReader, set: XmlElement): Values {
  const values: Record<string, string> = {};
  for (const original of childrenOf(set, "nvpair")) {
    const pair = reader.resolve(original);
    const name = original.attributes.name ?? reader.required(pair, "name");
    const { value } = pair.attributes;
    if (name === "__proto__") reader.problems.error(pair, "the name __proto__ is not allowed", "name");
    else if (value !== undefined && !Object.hasOwn(values, name)) values[name] = value;
  }
  return values;
}

export function readRule(reader: ElementReader, original: XmlElement): Rule {
  const rule = reader.resolve(original);
  const { attributes } = rule;
  const parsed: Rule = {
    kind: "rule",
    id: attributes.id ?? "",
    boolean: reader.choice(rule, "boolean-op", ["and", "or"] as const) ?? "and",
    ...defined({
      score: reader.score(rule),
      scoreAttribute: attributes["score-attribute"],
      role: reader.role(rule, "role"),
    }),
    conditions: rule.children.flatMap((child) => readCondition(reader, child)),
  };
  const spelled = withSpelling(parsed, writtenIn(rule));
  return rule === original ? spelled : withoutIds(spelled);
}

function readCondition(reader: ElementReader, element: XmlElement): Condition[] {
  switch (element.tag) {
    case "rule":
      return [readRule(reader, element)];
    case "expression":
      return [readAttributeCondition(reader, reader.resolve(element))];
    case "date_expression":
      return [readDateCondition(reader, reader.resolve(element))];
    case "rsc_expression":
      return [readResourceCondition(reader.resolve(element))];
    case "op_expression":
      return [readOperationCondition(reader, reader.resolve(element))];
    default:
      return [];
  }
}

function readAttributeCondition(reader: ElementReader, element: XmlElement): AttributeCondition {
  const { id = "", value } = element.attributes;
  const attribute = reader.required(element, "attribute");
  const operation = reader.choice(element, "operation", ATTRIBUTE_OPERATIONS);
  if (!operation)
    reader.problems.error(element, `<${element.tag}> has a missing or invalid operation attribute`, "operation");
  return {
    kind: "attribute",
    id,
    attribute,
    operation: operation ?? "eq",
    ...defined({
      type: reader.choice(element, "type", VALUE_TYPES),
      value,
      valueSource: reader.choice(element, "value-source", VALUE_SOURCES),
    }),
  };
}

function readDateCondition(reader: ElementReader, element: XmlElement): DateCondition {
  const { id = "", start, end } = element.attributes;
  return {
    kind: "date",
    id,
    operation: reader.choice(element, "operation", DATE_OPERATIONS) ?? "in_range",
    ...defined({
      start,
      end,
      duration: readDateParts(childOf(element, "duration")),
      spec: readDateParts(childOf(element, "date_spec")),
    }),
  };
}

function readResourceCondition(element: XmlElement): ResourceCondition {
  const { id = "", class: agentClass, provider, type } = element.attributes;
  return { kind: "resource", id, ...defined({ class: agentClass, provider, type }) };
}

function readOperationCondition(reader: ElementReader, element: XmlElement): OperationCondition {
  const { id = "" } = element.attributes;
  const name = reader.required(element, "name");
  const interval = reader.interval(element);
  return withSpelling({ kind: "operation", id, name, ...defined({ interval }) }, writtenIn(element));
}

/** Clears the ids of a copied condition, which would otherwise duplicate those of the original. */
function withoutIds<T extends Condition>(condition: T): T {
  const anonymous = { ...condition, id: "" };
  return anonymous.kind === "rule" ? { ...anonymous, conditions: anonymous.conditions.map(withoutIds) } : anonymous;
}

function readDateParts(element: XmlElement | undefined): Values | undefined {
  if (!element) return undefined;
  const { id: _, ...parts } = element.attributes;
  return parts;
}
