/**
 * What options amount to where no rule is looked at: outside of the scheduler, which knows the facts that rules ask
 * about. The fencer reads a device's parameters so, the daemon the cluster's options.
 */
import type { AttributeSet, Configuration, Primitive, Values } from "./configuration.js";

/** It counts before all others, whatever their scores (Pacemaker Explained, "CIB Properties"). */
export const FOREMOST_SET = "cib-bootstrap-options";

export function plainProperties({ properties, propertySets }: Configuration): Values {
  return plainValues(properties, propertySets);
}

/**
 * Sorts sets so that later ones override earlier ones (Pacemaker Explained, "Option Precedence"). Among equal scores the
 * set written last wins. The manual says the first, but `crm_simulate` shows that existing clusters use the last.
 */
export function byPrecedence(a: AttributeSet, b: AttributeSet): number {
  return Number(a.id === FOREMOST_SET) - Number(b.id === FOREMOST_SET) || a.score - b.score;
}

/** Merges the sets that have no rule. */
export function plainValues(plain: Values | undefined, sets: readonly AttributeSet[] | undefined): Values {
  if (!sets) return plain ?? {};
  const certain = sets.filter(({ rule }) => !rule).sort(byPrecedence);
  return Object.assign({}, plain, ...certain.map(({ values }) => values));
}

/** What a primitive and its template say together. */
export function plainOptions(
  primitive: Primitive,
  { templates = [] }: Configuration,
): { readonly params: Values; readonly meta: Values } {
  const template = templates.find(({ id }) => id === primitive.template);
  return {
    params: {
      ...plainValues(template?.params, template?.paramSets),
      ...plainValues(primitive.params, primitive.paramSets),
    },
    meta: { ...plainValues(template?.meta, template?.metaSets), ...plainValues(primitive.meta, primitive.metaSets) },
  };
}
