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
import { quoted } from "../common/problem.js";
import { withSpelling } from "../common/spelling.js";
import { childOf, type XmlElement } from "../xml/element.js";
import { type AttributeReader, writtenIn } from "./attribute-values.js";
import type { CibProblems } from "./problems.js";

/** Reads attribute sets and rules. `byId` holds the possible targets of an `id-ref`. */
export class AttributeSetReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
    private readonly byId: ReadonlyMap<string, XmlElement>,
  ) {}

  /** A single set without a rule becomes plain. Its id and score are kept in the XML notes. */
  readOptions(parent: XmlElement | undefined, tag: string): Options {
    const sets = this.readSets(parent, tag);
    return sets.length === 1 && !sets[0]?.rule ? optionsOf(effectiveValues(sets)) : sets;
  }

  readSets(parent: XmlElement | undefined, tag: string): readonly AttributeSet[] {
    return (parent?.children ?? []).filter((child) => child.tag === tag).map((child) => this.readSet(child));
  }

  resolve(element: XmlElement): XmlElement {
    const reference = element.attributes["id-ref"];
    const target = resolveIdRef(element, this.byId);
    if (reference !== undefined && target === element)
      this.problems.error(element, `id-ref to ${quoted(reference)}, but no <${element.tag}> has this id`, "id-ref");
    return target;
  }

  private readSet(original: XmlElement): AttributeSet {
    const set = this.resolve(original);
    const rule = childOf(set, "rule");
    const isReference = set !== original;
    const parsed = {
      id: isReference ? "" : (set.attributes.id ?? ""),
      score: this.attributeReader.score(set) ?? 0,
      ...(rule ? { rule: isReference ? withoutIds(this.readRule(rule)) : this.readRule(rule) } : {}),
      values: this.readPairs(set),
    };
    return parsed.score === 0 ? parsed : withSpelling(parsed, writtenIn(set));
  }

  /** If a name occurs more than once, the first value wins. A pair without a value has no effect. */
  private readPairs(set: XmlElement): Values {
    const values: Record<string, string> = {};
    for (const original of set.children) if (original.tag === "nvpair") this.readPair(original, values);
    return values;
  }

  private readPair(original: XmlElement, values: Record<string, string>): void {
    const pair = this.resolve(original);
    const name = original.attributes.name ?? this.attributeReader.required(pair, "name");
    const { value } = pair.attributes;
    if (name === "__proto__") this.problems.error(pair, "the name __proto__ is not allowed", "name");
    else if (value !== undefined && !Object.hasOwn(values, name)) values[name] = value;
  }

  readRule(original: XmlElement): Rule {
    const rule = this.resolve(original);
    return rule === original ? this.readResolvedRule(rule) : withoutIds(this.readResolvedRule(rule));
  }

  private readResolvedRule(rule: XmlElement): Rule {
    const attributes = rule.attributes;
    const parsed: Rule = {
      kind: "rule",
      id: attributes.id ?? "",
      boolean: this.attributeReader.choice(rule, "boolean-op", ["and", "or"] as const) ?? "and",
      ...defined({
        score: this.attributeReader.score(rule),
        scoreAttribute: attributes["score-attribute"],
        role: this.attributeReader.role(rule, "role"),
      }),
      conditions: rule.children.flatMap((child) => this.readCondition(child)),
    };
    return withSpelling(parsed, writtenIn(rule));
  }

  private readCondition(element: XmlElement): Condition[] {
    switch (element.tag) {
      case "rule":
        return [this.readRule(element)];
      case "expression":
        return [this.readAttributeCondition(this.resolve(element))];
      case "date_expression":
        return [this.readDateCondition(this.resolve(element))];
      case "rsc_expression":
        return [this.readResourceCondition(this.resolve(element))];
      case "op_expression":
        return [this.readOperationCondition(this.resolve(element))];
      default:
        return [];
    }
  }

  private readAttributeCondition(element: XmlElement): AttributeCondition {
    const { id = "", value } = element.attributes;
    return {
      kind: "attribute",
      id,
      attribute: this.attributeReader.required(element, "attribute"),
      operation:
        this.attributeReader.choice(element, "operation", ATTRIBUTE_OPERATIONS) ??
        this.reportInvalidOperation(element, "eq"),
      ...defined({
        type: this.attributeReader.choice(element, "type", VALUE_TYPES),
        value,
        valueSource: this.attributeReader.choice(element, "value-source", VALUE_SOURCES),
      }),
    };
  }

  private readDateCondition(element: XmlElement): DateCondition {
    const { id = "", start, end } = element.attributes;
    return {
      kind: "date",
      id,
      operation: this.attributeReader.choice(element, "operation", DATE_OPERATIONS) ?? "in_range",
      ...defined({
        start,
        end,
        duration: readDateParts(childOf(element, "duration")),
        spec: readDateParts(childOf(element, "date_spec")),
      }),
    };
  }

  private readResourceCondition(element: XmlElement): ResourceCondition {
    const { id = "", class: agentClass, provider, type } = element.attributes;
    return { kind: "resource", id, ...defined({ class: agentClass, provider, type }) };
  }

  private readOperationCondition(element: XmlElement): OperationCondition {
    const { id = "" } = element.attributes;
    const name = this.attributeReader.required(element, "name");
    const interval = this.attributeReader.interval(element);
    return withSpelling({ kind: "operation", id, name, ...defined({ interval }) }, writtenIn(element));
  }

  private reportInvalidOperation<T>(element: XmlElement, fallback: T): T {
    this.problems.error(element, `<${element.tag}> has a missing or invalid operation attribute`, "operation");
    return fallback;
  }
}

/** Clears the ids of a copied condition, which would otherwise duplicate those of the original. */
function withoutIds<T extends Condition>(condition: T): T {
  const anonymous = { ...condition, id: "" };
  return anonymous.kind === "rule" ? { ...anonymous, conditions: anonymous.conditions.map(withoutIds) } : anonymous;
}

/** Returns the target of the element's `id-ref`, or the element itself if there is no target with the same tag. */
export function resolveIdRef(element: XmlElement, byId: ReadonlyMap<string, XmlElement>): XmlElement {
  const reference = element.attributes["id-ref"];
  const target = reference === undefined ? undefined : byId.get(reference);
  return target?.tag === element.tag ? target : element;
}

function readDateParts(element: XmlElement | undefined): Values | undefined {
  if (!element) return undefined;
  const { id: _, ...parts } = element.attributes;
  return parts;
}
