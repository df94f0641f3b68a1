/**
 * Spreads the instances of a unique clone without stickiness that have piled up on one node (Pacemaker Explained,
 * "Clone Stickiness"). The solver never moves anything for load alone, so each surplus instance gets a score of 1 on
 * an emptier node. That only decides between otherwise equal nodes, so the move is never undone.
 */
import { groupBy } from "../../model/collections.js";
import { type CompileContext, leadsGroup } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { preferNode, totalOn } from "./preference.js";

export function withRebalancing(
  { observation }: CompileContext,
  instances: readonly CompiledInstance[],
): CompiledInstance[] {
  const result = [...instances];
  const available = observation.nodes.filter((node) => node.available).map(({ index }) => index);
  const movable = instances.filter(
    ({ observed: { kind, resource } }) => kind === "unique" && resource.stickiness <= 0 && leadsGroup(resource),
  );
  for (const siblings of groupBy(movable, ({ observed }) => observed.resource).values()) {
    const load = new Map(
      available.map((node) => [node, siblings.filter(({ current }) => current?.node === node).length]),
    );
    const loadOn = (node: number) => load.get(node) ?? 0;
    // Instances that must be placed anyway go first, because they fill the emptier nodes at no cost.
    const needsNode = ({ current }: CompiledInstance) => Number(!current || !load.has(current.node));
    for (const instance of siblings.toReversed().sort((a, b) => needsNode(b) - needsNode(a))) {
      const { observed, current, preferences } = instance;
      const [target] = available
        .filter((node) => totalOn(preferences, node, false) >= 0)
        .sort((a, b) => loadOn(a) - loadOn(b));
      if (target === undefined) continue;
      if (current && !needsNode(instance)) {
        if (loadOn(current.node) <= loadOn(target) + 1) continue;
        load.set(current.node, loadOn(current.node) - 1);
        result[observed.index] = {
          ...instance,
          preferences: [...preferences, preferNode({ kind: "rebalance" }, target, 1)],
        };
      }
      load.set(target, loadOn(target) + 1);
    }
  }
  return result;
}
