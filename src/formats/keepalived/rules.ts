/** Constructors for the rules and operations that the import generates. */
import type { AttributeCondition, Constraint, OperationConfig, Rule } from "../../core/cib/configuration.js";
import { parseDuration } from "../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import type { Score } from "../../core/model/score.js";

export function ruleConstraint(id: string, resource: ResourceId, rule: Rule): Constraint {
  return { kind: "location-rule", id, of: { kind: "resource", id: resource }, rules: [rule] };
}

export function allOf(score: Score, conditions: readonly AttributeCondition[]): Rule {
  return { kind: "rule", id: "", boolean: "and", score, conditions };
}

export function attributeCondition(attribute: string, operation: "eq" | "ne", value: string): AttributeCondition {
  return { kind: "attribute", id: "", attribute, operation, value };
}

export function nodeCondition(operation: "eq" | "ne", node: NodeName): AttributeCondition {
  return attributeCondition("#uname", operation, node);
}

/** Returns a monitor with this interval, or with one second if it is zero or invalid. `seconds` may have a fraction. */
export function monitorOperation(seconds: string, options: OperationConfig["options"] = {}): OperationConfig {
  return { name: "monitor", interval: parseDuration(seconds) || 1000, options };
}
