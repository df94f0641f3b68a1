/** Merges sets of name-value pairs into effective values (Pacemaker Explained, "Option Precedence"). */
import type { AttributeSet, Values } from "../../cib/configuration.js";
import { byPrecedence } from "../../cib/options/plain-values.js";
import { leafConditions, type RuleContext, ruleHolds } from "./rules.js";
import type { NodeSettings } from "./settings.js";

export const NO_VALUES: Values = Object.freeze({});

/** Values that may differ from node to node. */
export type ValuesOnNode = (node: NodeSettings) => Values;

/** The configuration stores a single set without a rule as plain values. This returns sets for either form. */
export function toAttributeSets(
  plain: Values | undefined,
  sets: readonly AttributeSet[] = [],
): readonly AttributeSet[] {
  return plain && Object.keys(plain).length > 0 ? [{ id: "", score: 0, values: plain }, ...sets] : sets;
}

/** Merges the sets whose rules hold. */
export function evaluateSets(sets: readonly AttributeSet[], context: RuleContext): Values {
  if (sets.length <= 1 && !sets[0]?.rule) return sets[0]?.values ?? NO_VALUES;
  const applicable = sets.filter(({ rule }) => !rule || ruleHolds(rule, context));
  return applicable.sort(byPrecedence).reduce((merged, { values }) => override(merged, values), NO_VALUES);
}

/** Returns an argument itself if the other is `NO_VALUES`, so that caches keyed by identity stay effective. */
export function override(base: Values, values: Values): Values {
  if (values === NO_VALUES) return base;
  return base === NO_VALUES ? values : { ...base, ...values };
}

/**
 * Evaluates instance attributes on demand. Each layer of sets overrides the layers before it, whatever their scores.
 * All nodes share one result unless a rule tests a node attribute.
 * `now` is in milliseconds since the epoch.
 */
export function evaluatePerNode(layers: readonly (readonly AttributeSet[])[], now: number): ValuesOnNode {
  const variesByNode = layers.some((sets) => sets.some(testsNodeAttribute));
  const results: Values[] = [];
  return (node) => {
    const slot = variesByNode ? node.index : 0;
    results[slot] ??= layers.reduce((merged, sets) => override(merged, evaluateSets(sets, { now, node })), NO_VALUES);
    return results[slot];
  };
}

function testsNodeAttribute({ rule }: AttributeSet): boolean {
  return rule !== undefined && leafConditions(rule).some(({ kind }) => kind === "attribute");
}
