/**
 * Selects the members of a group to which a mandatory constraint on the whole group is attached.
 *
 * Each member runs only with the previous one, so the first member can normally stand for all. A fixed member breaks
 * that chain, because it stays where it is whatever its own relations say. The constraint is then also attached after
 * the break.
 */
import type { ObservedInstance } from "../observe/observation.js";
import { type PrimitiveSettings, primitivesIn, type ResourceSettings } from "../resolve/settings.js";
import { type CompileContext, instancesIn, leadingPrimitives, replicasOf } from "./context.js";
import type { InstancePolicy } from "./model.js";

export interface RelationContext extends CompileContext {
  readonly policies: readonly InstancePolicy[];
}

function isFixed({ policies }: RelationContext, instance: ObservedInstance | undefined): boolean {
  return instance !== undefined && policies[instance.index]?.fixed !== undefined;
}

/** Returns the instances that must satisfy a relation so that every movable instance of the resource does. */
export function leadingInstances(context: RelationContext, resource: ResourceSettings): ObservedInstance[] {
  const leading = leadingPrimitives(resource).flatMap((primitive) => instancesIn(context, primitive));
  const afterFixed = replicasOf(context, resource).flatMap((replica) =>
    replica.filter((member, position) => isFixed(context, replica[position - 1]) && !isFixed(context, member)),
  );
  return [...new Set([...leading, ...afterFixed])];
}

/** Returns the primitives that must be absent from a node so that the whole resource is. */
export function occupyingPrimitives(context: RelationContext, resource: ResourceSettings): PrimitiveSettings[] {
  const staysAlone = (member: ObservedInstance, previous: ObservedInstance | undefined) =>
    isFixed(context, member) &&
    member.active.some(({ node }) => !isFixed(context, previous) || previous?.active[0]?.node !== node);
  const detached = replicasOf(context, resource).flatMap((replica) =>
    replica.filter((member, position) => staysAlone(member, replica[position - 1])),
  );
  const selected = new Set([...leadingPrimitives(resource), ...detached.map((member) => member.resource)]);
  return primitivesIn(resource).filter((primitive) => selected.has(primitive));
}
