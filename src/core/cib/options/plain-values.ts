/**
 * Resolves options without evaluating rules. Code outside the scheduler uses this: the fencer for device parameters,
 * and the daemon for cluster properties.
 */
import type { AttributeSet, Configuration, Primitive, Values } from "../configuration.js";

/** This set overrides all others, regardless of score (Pacemaker Explained, "CIB Properties"). */
export const BOOTSTRAP_SET = "cib-bootstrap-options";

export function plainProperties({ properties, propertySets }: Configuration): Values {
  return plainValues(properties, propertySets);
}

/**
 * Sorts sets so that later ones override earlier ones (Pacemaker Explained, "Option Precedence"). Among equal scores
 * the set written last wins. The manual says the first, but `crm_simulate` shows that existing clusters use the last.
 */
export function byPrecedence(a: AttributeSet, b: AttributeSet): number {
  return Number(a.id === BOOTSTRAP_SET) - Number(b.id === BOOTSTRAP_SET) || a.score - b.score;
}

/** Merges the sets that have no rule. */
export function plainValues(plain: Values | undefined, sets: readonly AttributeSet[] | undefined): Values {
  if (!sets) return plain ?? {};
  const unconditional = sets.filter(({ rule }) => !rule).sort(byPrecedence);
  return Object.assign({}, plain, ...unconditional.map(({ values }) => values));
}

/** Merges a primitive's parameters and meta-attributes with those of its template. */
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
