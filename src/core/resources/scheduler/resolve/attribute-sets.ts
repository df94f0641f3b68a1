/** Evaluates the rules of attribute sets (Pacemaker Explained, "Using Rules to Define Options"). */
import type { AttributeSet, Options, Values } from "../../../cib/configuration.js";
import { effectiveValues, NO_VALUES, override } from "../../../cib/options/attribute-sets.js";
import { memoize } from "../../../model/records.js";
import { leafConditions, type RuleContext, ruleHolds } from "./rules.js";
import type { NodeSettings } from "./settings.js";

/** Values that may differ from node to node. */
export type ValuesOnNode = (node: NodeSettings) => Values;

/** Merges the sets whose rules hold. */
export function evaluateSets(sets: Options | undefined, context: RuleContext): Values {
  return effectiveValues(sets, (rule) => ruleHolds(rule, context));
}

/**
 * Evaluates instance attributes on demand. Each layer of sets overrides the layers before it, whatever their scores.
 * All nodes share one result unless a rule tests a node attribute.
 * `now` is in milliseconds since the epoch.
 */
export function evaluatePerNode(layers: readonly Options[], now: number): ValuesOnNode {
  const evaluate: ValuesOnNode = (node) =>
    layers.reduce((merged, sets) => override(merged, evaluateSets(sets, { now, node })), NO_VALUES);
  // The function outlives a scheduler run, and the next run has new nodes with other attributes.
  if (layers.some((sets) => sets.some(testsNodeAttribute))) return memoize(evaluate);
  let shared: Values | undefined;
  return (node) => {
    shared ??= evaluate(node);
    return shared;
  };
}

function testsNodeAttribute({ rule }: AttributeSet): boolean {
  return rule !== undefined && leafConditions(rule).some(({ kind }) => kind === "attribute");
}
