/** Converts attribute sets and rules to YAML trees for printing. */

import type { AttributeSet, Condition, Options, Rule, Values } from "../../core/cib/configuration.js";
import { effectiveValues, isPlain } from "../../core/cib/options/attribute-sets.js";
import { spell } from "../common/spelling.js";
import { mappingTree, type YamlTree } from "../common/yaml-printer.js";

export function valuesTree(values: Values): ReadonlyMap<string, YamlTree> {
  return new Map(Object.entries(values));
}

/** Returns a mapping for plain options, and a list for other attribute sets. */
export function optionsTree(options: Options = []): YamlTree {
  return isPlain(options) ? valuesTree(effectiveValues(options)) : options.map(setTree);
}

export function setTree(set: AttributeSet): YamlTree {
  const { id, score, rule, values } = set;
  return mappingTree({
    id: id || undefined,
    score: score === 0 ? undefined : spell(set, "score"),
    rule: rule && ruleTree(rule),
    values: valuesTree(values),
  });
}

export function ruleTree(rule: Rule): YamlTree {
  return mappingTree({
    id: rule.id || undefined,
    score: spell(rule, "score"),
    "score-attribute": rule.scoreAttribute,
    role: spell(rule, "role"),
    [rule.boolean]: rule.conditions.map(conditionTree),
  });
}

function conditionTree(condition: Condition): YamlTree {
  const id = condition.id || undefined;
  switch (condition.kind) {
    case "rule":
      return ruleTree(condition);
    case "attribute": {
      const { attribute, operation, value, type, valueSource } = condition;
      return mappingTree({ id, attribute, operation, value, type, "value-source": valueSource });
    }
    case "date": {
      const { operation, start, end, duration, spec } = condition;
      const dateFields = { duration: duration && valuesTree(duration), spec: spec && valuesTree(spec) };
      return mappingTree({ id, date: operation, start, end, ...dateFields });
    }
    case "resource": {
      const { class: agentClass, provider, type } = condition;
      const resource = mappingTree({ class: agentClass, provider, type });
      return new Map<string, YamlTree>([...mappingTree({ id }), ["resource", resource]]);
    }
    case "operation": {
      const interval = spell(condition, "interval");
      return mappingTree({ id, op: condition.name, interval });
    }
  }
}
