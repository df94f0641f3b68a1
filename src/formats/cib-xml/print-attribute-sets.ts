/** Prints attribute sets and rules as CIB XML. */

import type { AttributeSet, Condition, Options, Rule, Values } from "../../core/cib/configuration.js";
import { cibScore, spell } from "../common/spelling.js";
import { element, type XmlElement } from "../xml/element.js";
import { makeXmlId } from "./ids.js";

/**
 * Returns one element for each attribute set. `tag` is the element name, such as `meta_attributes`. Generated ids are
 * derived from `id`.
 */
export function printSets(tag: string, id: string, options: Options = []): readonly XmlElement[] {
  return options.map((set, index) => printSet(tag, set, index === 0 ? id : `${id}-${index + 1}`));
}

function printSet(tag: string, set: AttributeSet, generatedId: string): XmlElement {
  const id = set.id || generatedId;
  const score = set.score === 0 ? undefined : cibScore(spell(set, "score"));
  const rule = set.rule ? [printRule(set.rule, makeXmlId(id, "rule"))] : [];
  return element(tag, { id, score }, [...rule, ...printPairs(id, set.values)]);
}

function printPairs(setId: string, values: Values): readonly XmlElement[] {
  return Object.entries(values).map(([name, value]) => element("nvpair", { id: makeXmlId(setId, name), name, value }));
}

export function printRule(rule: Rule, generatedId: string): XmlElement {
  const id = rule.id || generatedId;
  const attributes = {
    id,
    score: cibScore(spell(rule, "score")),
    "score-attribute": rule.scoreAttribute,
    role: spell(rule, "role"),
    "boolean-op": rule.boolean,
  };
  const conditions = rule.conditions.map((condition, index) =>
    printCondition(condition, makeXmlId(id, index === 0 ? "expression" : `expression-${index}`)),
  );
  return element("rule", attributes, conditions);
}

function printCondition(condition: Condition, generatedId: string): XmlElement {
  const id = condition.id || generatedId;
  switch (condition.kind) {
    case "rule":
      return printRule(condition, generatedId);
    case "attribute": {
      const { attribute, operation, type, value, valueSource } = condition;
      return element("expression", { id, attribute, operation, type, value, "value-source": valueSource });
    }
    case "date": {
      const { operation, start, end, duration, spec } = condition;
      return element("date_expression", { id, operation, start, end }, [
        ...(duration ? [element("duration", { id: makeXmlId(id, "duration"), ...duration })] : []),
        ...(spec ? [element("date_spec", { id: makeXmlId(id, "date_spec"), ...spec })] : []),
      ]);
    }
    case "resource": {
      const { class: agentClass, provider, type } = condition;
      return element("rsc_expression", { id, class: agentClass, provider, type });
    }
    case "operation": {
      const interval = spell(condition, "interval");
      return element("op_expression", { id, name: condition.name, interval });
    }
  }
}
