/**
 * Quorate rule: a leased address leaves a node whose leases keep lapsing, but only for a node that has not stalled. See
 * docs/internals/safety.md, "A slow holder".
 *
 * Never: this rule stops an address, overrides a requested move, or restarts a unit or a primary.
 */

import { traitsOf } from "../../../cib/agent-traits.js";
import { isSlowHolder } from "../../../cib/health/node-faults.js";
import { at } from "../../../model/collections.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { type Penalty, withPenalties } from "./penalties.js";
import { termsOn } from "./preference.js";
import { isRequestedMove } from "./readiness.js";
import { type Dependencies, findCompanions } from "./served-addresses.js";

export function withSlowHolders(
  { input, settings, observation }: CompileContext,
  instances: readonly CompiledInstance[],
  dependencies: Dependencies,
): readonly CompiledInstance[] {
  const slow = settings.nodes.filter(
    ({ index, conditions }) => conditions.slowness && at(observation.nodes, index).available,
  );
  const lapsing = slow.filter((node) => isSlowHolder(input.configuration, node));
  if (lapsing.length === 0) return instances;
  return instances.map((instance) => {
    const { observed, current } = instance;
    if (observed.kind !== "primitive" || observed.resource.requires !== "lease") return instance;
    const companions = findCompanions(instances, observed, dependencies);
    if (!companions || interruptsService(instances, companions, dependencies)) return instance;
    const penalties = slow.flatMap((node): Penalty | [] => {
      if (companions.some(({ preferences }) => termsOn(preferences, node.index, false).some(isRequestedMove)))
        return [];
      const penalty = { kind: "slow", node: node.index, source: { kind: "slow" } } as const;
      if (node.index === current?.node) return lapsing.includes(node) ? penalty : [];
      // No preference may draw the address from one slow node to another.
      return { ...penalty, factor: 2 };
    });
    return withPenalties(instance, penalties);
  });
}

/** Returns whether the move of these instances would restart anything but our own addresses, proxies and helpers. */
export function interruptsService(
  instances: readonly CompiledInstance[],
  moved: readonly CompiledInstance[],
  { orders, relations }: Dependencies,
): boolean {
  const affected = new Set(moved.map(({ observed }) => observed.index));
  // Iterating over a Set also visits the items that are added during the loop.
  for (const index of affected) {
    for (const { restarts, first, then } of orders)
      if (restarts && first.instances.includes(index)) for (const each of then.instances) affected.add(each);
    for (const relation of relations)
      if (relation.kind === "colocation" && relation.primary.variables.includes(index))
        for (const each of relation.dependent.variables) affected.add(each);
  }
  return [...affected].some((index) => traitsOf(at(instances, index).observed.resource.agent).requires === undefined);
}
