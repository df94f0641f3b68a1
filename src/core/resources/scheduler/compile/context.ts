/** The shared input of the compile stage, and lookups from the names in a constraint to resources and instances. */
import type { ResourceSet } from "../../../cib/configuration.js";
import type { ScheduleInput } from "../input.js";
import type { Observation, ObservedInstance } from "../observe/observation.js";
import {
  type CloneSettings,
  type GroupSettings,
  type PrimitiveSettings,
  primitivesIn,
  type ResourceSettings,
  type Settings,
} from "../resolve/settings.js";

export interface CompileContext {
  readonly input: ScheduleInput;
  readonly settings: Settings;
  readonly observation: Observation;
}

/**
 * Returns the resources that a resource, template or tag id stands for (Pacemaker Explained, "Using Templates in
 * Constraints"; Pacemaker Explained, "Using Tags in Constraints and Resource Sets"). Empty for an unknown id.
 */
export function resourcesNamed({ input, settings }: CompileContext, id: string): readonly ResourceSettings[] {
  const resource = settings.resourcesById.get(id);
  if (resource) return [resource];
  const names = input.configuration.tags?.find((tag) => tag.id === id)?.members ?? [id];
  return names.flatMap<ResourceSettings>(
    (name) => settings.resourcesById.get(name) ?? settings.primitives.filter(({ template }) => template === name),
  );
}

export interface ExpandedSet<R = ResourceSettings> extends Omit<ResourceSet, "members"> {
  readonly members: readonly R[];
}

/** Replaces templates and tags by their resources, and drops the sets that end up empty. */
export function expandSets(context: CompileContext, sets: readonly ResourceSet[]): ExpandedSet[] {
  return expandSetsWith((id) => resourcesNamed(context, id), sets);
}

/** Returns the resources that an id in a constraint stands for. */
export type ResourceLookup<R> = (id: string) => readonly R[];

export function expandSetsWith<R>(lookUp: ResourceLookup<R>, sets: readonly ResourceSet[]): ExpandedSet<R>[] {
  return sets
    .map((set) => ({ ...set, members: [...new Set(set.members.flatMap((id) => lookUp(id)))] }))
    .filter(({ members }) => members.length > 0);
}

export function instancesIn(context: CompileContext, resource: ResourceSettings): readonly ObservedInstance[] {
  if (resource.kind === "primitive") return context.observation.instancesOf.get(resource.id) ?? [];
  return primitivesIn(resource).flatMap((primitive) => instancesIn(context, primitive));
}

export function instanceIndexes(instances: readonly ObservedInstance[]): number[] {
  return instances.map(({ index }) => index);
}

/** Returns the instances of a resource by replica, each in start order. A resource outside a clone has one replica. */
export function replicasOf(context: CompileContext, resource: ResourceSettings): ObservedInstance[][] {
  const members = primitivesIn(resource).map((primitive) => instancesIn(context, primitive));
  return (members[0] ?? []).map((_, replica) => members.flatMap((instances) => instances[replica] ?? []));
}

/** Returns the clone that the resource is or belongs to. */
export function cloneOf(resource: ResourceSettings): CloneSettings | undefined {
  return resource.kind === "clone" ? resource : resource.clone;
}

/** Returns the resource that is placed as a unit: the enclosing clone or group, or else the resource itself. */
export function topLevelOf(resource: ResourceSettings): ResourceSettings {
  return cloneOf(resource) ?? (resource.kind === "primitive" ? resource.group : undefined) ?? resource;
}

export function topLevelNamed(
  { settings }: Pick<CompileContext, "settings">,
  id: string,
): ResourceSettings | undefined {
  const resource = settings.resourcesById.get(id);
  return resource && topLevelOf(resource);
}

/** Returns whether the resource is a clone that is meant to have a primary. */
export function needsPromotion(resource: ResourceSettings): boolean {
  return resource.kind === "clone" && resource.promotedMax > 0 && resource.targetRole === "Started";
}

/** Returns the group that the resource is or clones. */
export function groupIn(resource: ResourceSettings): GroupSettings | undefined {
  const inner = resource.kind === "clone" ? resource.child : resource;
  return inner.kind === "group" ? inner : undefined;
}

/**
 * Returns the primitives that decide where a resource runs. The other members of a colocated group follow the first.
 */
export function leadingPrimitives(resource: ResourceSettings): readonly PrimitiveSettings[] {
  return groupIn(resource)?.colocated ? primitivesIn(resource).slice(0, 1) : primitivesIn(resource);
}

/** Returns false for a primitive that follows an earlier member of its group. */
export function leadsGroup(primitive: PrimitiveSettings): boolean {
  return !primitive.group?.colocated || primitive.group.members[0] === primitive;
}

/** Returns the primitives that are active only if the whole resource is. */
export function trailingPrimitives(resource: ResourceSettings): readonly PrimitiveSettings[] {
  return groupIn(resource)?.colocated ? primitivesIn(resource).slice(-1) : primitivesIn(resource);
}

/** Returns whether the two are the same resource, or one contains the other. */
export function overlap(one: ResourceSettings, other: ResourceSettings): boolean {
  return contains(one, other) || contains(other, one);
}

function contains(container: ResourceSettings, resource: ResourceSettings): boolean {
  return (
    container === resource ||
    container === cloneOf(resource) ||
    (resource.kind === "primitive" && container === resource.group)
  );
}

export function isPromoted(instance: ObservedInstance): boolean {
  return instance.active.some(({ role }) => role === "Promoted");
}

export function isActiveOn(instance: ObservedInstance, node: number): boolean {
  return instance.active.some((activity) => activity.node === node);
}

/** Returns whether the instance is active without a failure, and is neither starting nor stopping. */
export function isRunning({ active }: ObservedInstance): boolean {
  return active.some(({ failure, pending }) => !failure && pending !== "start" && pending !== "stop");
}
