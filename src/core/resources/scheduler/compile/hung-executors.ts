/**
 * Quorate rule: a leased address avoids a node whose executor hangs. See "A hung executor" in docs/internals/safety.md.
 *
 * Never: this rule stops an address. It takes one that still serves only to a sound node, and then neither overrides a
 * requested move nor restarts a unit or a primary.
 */

import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { type Penalty, withPenalties } from "./penalties.js";
import { termsOn } from "./preference.js";
import { isRequestedMove } from "./readiness.js";
import { type Dependencies, findCompanions } from "./served-addresses.js";
import { interruptsService } from "./slow-holders.js";

export function withHungExecutors(
  { settings }: CompileContext,
  instances: readonly CompiledInstance[],
  dependencies: Dependencies,
): readonly CompiledInstance[] {
  const hung = settings.nodes.filter(({ conditions }) => conditions.isExecutorHung);
  if (hung.length === 0) return instances;
  return instances.map((instance) => {
    const { observed } = instance;
    if (observed.kind !== "primitive" || observed.resource.requires !== "lease") return instance;
    const penalties = hung.flatMap(({ index: node }): Penalty | [] => {
      const source = { kind: "hung-executor" } as const;
      const serves = observed.active.some((each) => each.node === node && !each.failure && !each.pending);
      if (!serves) return { kind: "hung-executor", node, source };
      const companions = findCompanions(instances, observed, dependencies);
      if (!companions || interruptsService(instances, companions, dependencies)) return [];
      const isHeld = companions.some(({ preferences }) => termsOn(preferences, node, false).some(isRequestedMove));
      return isHeld ? [] : { kind: "slow", node, source };
    });
    return withPenalties(instance, penalties);
  });
}
