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
  ResourceCondition,
  Rule,
  Values,
} from "../../core/cib/configuration.js";
import { ATTRIBUTE_OPERATIONS, DATE_OPERATIONS, VALUE_SOURCES, VALUE_TYPES } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { quoted } from "../common/problem.js";
import { childOf, type XmlElement } from "../xml/element.js";
import type { AttributeReader } from "./attribute-values.js";
import type { CibProblems } from "./problems.js";

/** A single set without a rule is returned as `plain`. Anything else is returned as `sets`. */
export interface ValuesOrSets {
  readonly plain: Values;
  readonly sets?: readonly AttributeSet[];
}

export class SetReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly read: AttributeReader,
    private readonly byId: ReadonlyMap<string, XmlElement>,
  ) {}

  readValuesOrSets(parent: XmlElement | undefined, tag: string): ValuesOrSets {
    const sets = this.readSets(parent, tag);
    const [only] = sets;
    if (!only) return { plain: {} };
    return sets.length === 1 && !only.rule ? { plain: only.values } : { plain: {}, sets };
  }

  readSets(parent: XmlElement | undefined, tag: string): readonly AttributeSet[] {
    return (parent?.children ?? []).filter((child) => child.tag === tag).map((child) => this.readSet(child));
  }

  resolve(from: XmlElement): XmlElement {
    const reference = from.attributes["id-ref"];
    const target = resolveIdRef(from, this.byId);
    if (reference !== undefined && target === from) {
      this.problems.error(from, `id-ref to ${quoted(reference)}, but no <${from.tag}> has this id`, "id-ref");
    }
    return target;
  }

  private readSet(original: XmlElement): AttributeSet {
    const set = this.resolve(original);
    const rule = childOf(set, "rule");
    const copied = set !== original;
    return {
      id: copied ? "" : (set.attributes.id ?? ""),
      score: this.read.score(set) ?? 0,
      ...(rule ? { rule: copied ? withoutIds(this.readRule(rule)) : this.readRule(rule) } : {}),
      values: this.readPairs(set),
    };
  }

  /** If a name occurs more than once, the first value wins. */
  private readPairs(set: XmlElement): Values {
    const values: Record<string, string> = {};
    for (const original of set.children) {
      if (original.tag === "nvpair") this.readPair(original, values);
    }
    return values;
  }

  private readPair(original: XmlElement, into: Record<string, string>): void {
    const pair = this.resolve(original);
    const name = original.attributes.name ?? this.read.required(pair, "name");
    if (name === "__proto__") this.problems.error(pair, "the name __proto__ is not allowed", "name");
    else if (!Object.hasOwn(into, name)) into[name] = pair.attributes.value ?? "";
  }

  readRule(original: XmlElement): Rule {
    const rule = this.resolve(original);
    return rule === original ? this.readOwnRule(rule) : withoutIds(this.readOwnRule(rule));
  }

  private readOwnRule(rule: XmlElement): Rule {
    const from = rule.attributes;
    return {
      kind: "rule",
      id: from.id ?? "",
      boolean: this.read.choice(rule, "boolean-op", ["and", "or"] as const) ?? "and",
      ...defined({
        score: this.read.score(rule),
        scoreAttribute: from["score-attribute"],
        role: this.read.role(rule, "role"),
      }),
      conditions: rule.children.flatMap((child) => this.readCondition(child)),
    };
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
      attribute: this.read.required(element, "attribute"),
      operation:
        this.read.choice(element, "operation", ATTRIBUTE_OPERATIONS) ?? this.reportInvalidOperation(element, "eq"),
      ...defined({
        type: this.read.choice(element, "type", VALUE_TYPES),
        value,
        valueSource: this.read.choice(element, "value-source", VALUE_SOURCES),
      }),
    };
  }

  private readDateCondition(element: XmlElement): DateCondition {
    const { id = "", start, end } = element.attributes;
    return {
      kind: "date",
      id,
      operation: this.read.choice(element, "operation", DATE_OPERATIONS) ?? "in_range",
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
    const name = this.read.required(element, "name");
    return { kind: "operation", id, name, ...defined({ interval: this.read.interval(element) }) };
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
export function resolveIdRef(from: XmlElement, byId: ReadonlyMap<string, XmlElement>): XmlElement {
  const reference = from.attributes["id-ref"];
  const target = reference === undefined ? undefined : byId.get(reference);
  return target?.tag === from.tag ? target : from;
}

function readDateParts(element: XmlElement | undefined): Values | undefined {
  if (!element) return undefined;
  const { id: _, ...parts } = element.attributes;
  return parts;
}
