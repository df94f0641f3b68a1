/** Rule evaluation (Pacemaker Explained, "Rule Conditions and Contexts"). */
import type { AgentName, AttributeCondition, Condition, Rule, Values } from "../../../cib/configuration.js";
import type { Millis } from "../../../model/duration.js";
import { getOwn } from "../../../model/records.js";
import { INFINITY, type Score } from "../../../model/score.js";
import { comparisonHolds } from "./comparison.js";
import { dateHolds } from "./dates.js";
import type { NodeSettings, ResourceSettings } from "./settings.js";

/** The values that conditions are tested against. Without a node, every node attribute is undefined. */
export interface RuleContext {
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly node?: NodeSettings | undefined;
  /** The subject of a location constraint, for `value-source`. */
  readonly resource?: ResourceSettings | undefined;
  /** The match of `rsc-pattern` followed by its groups, for `%0` to `%9`. */
  readonly captures?: readonly (string | undefined)[] | null | undefined;
  readonly agent?: AgentName | undefined;
  readonly operation?: { readonly name: string; readonly interval: Millis };
}

export function ruleHolds(rule: Rule, context: RuleContext): boolean {
  const holds = (condition: Condition) => conditionHolds(condition, context);
  return rule.boolean === "or" ? rule.conditions.some(holds) : rule.conditions.every(holds);
}

/**
 * Returns the score that a top-level location rule gives `context.node`, or undefined if the rule does not hold there
 * (Pacemaker Explained, "Using Rules to Determine Resource Location").
 *
 * Quorate rule: a matching node that lacks the `score-attribute` is banned, as existing configurations expect.
 */
export function locationRuleScore(rule: Rule, context: RuleContext): Score | undefined {
  if (!ruleHolds(rule, context)) return undefined;
  if (rule.score !== undefined || rule.scoreAttribute === undefined) return rule.score;
  return context.node?.attributeScore(expandCaptures(rule.scoreAttribute, context)) ?? -INFINITY;
}

/** Returns the conditions of a rule and its nested rules, without the rules themselves. */
export function leafConditions(rule: Rule | undefined): readonly Exclude<Condition, Rule>[] {
  return rule?.conditions.flatMap((each) => (each.kind === "rule" ? leafConditions(each) : each)) ?? [];
}

const AGENT_FIELDS = ["class", "provider", "type"] as const;

function conditionHolds(condition: Condition, context: RuleContext): boolean {
  const { now, node, agent, operation } = context;
  switch (condition.kind) {
    case "rule":
      return ruleHolds(condition, context);
    case "date":
      return dateHolds(condition, now);
    case "attribute": {
      const actual = node?.attributes[expandCaptures(condition.attribute, context)];
      return comparisonHolds(condition, actual, referenceValue(condition, context));
    }
    case "resource":
      return agent !== undefined && AGENT_FIELDS.every((field) => (condition[field] ?? agent[field]) === agent[field]);
    case "operation":
      return condition.name === operation?.name && (condition.interval ?? operation.interval) === operation.interval;
  }
}

/**
 * Returns the value to compare with, according to `value-source` (Pacemaker Explained, "Node Attribute Expressions").
 */
function referenceValue({ value, valueSource }: AttributeCondition, { resource, node }: RuleContext) {
  if (value === undefined || valueSource === undefined || valueSource === "literal") return value;
  const values: Values | undefined = valueSource === "meta" ? resource?.meta : node && resource?.parametersOn(node);
  return getOwn(values, value);
}

/**
 * Returns `name` with `%0` to `%9` replaced by the captures of the resource pattern (Pacemaker Explained, "Specifying
 * location scores using pattern submatches").
 */
function expandCaptures(name: string, { captures }: RuleContext): string {
  return captures ? name.replace(/%(\d)/g, (_, digit) => captures[Number(digit)] ?? "") : name;
}
