/** Which primitives the cluster leaves alone, for decisions that a node makes without the scheduler. */
import { parseBoolean } from "../model/boolean.js";
import type { ResourceId } from "../model/names.js";
import { memoize } from "../model/records.js";
import { type Configuration, childResources, type Resource } from "./configuration.js";
import { effectiveValues, primitiveValues } from "./options/attribute-sets.js";

/** Returns the ids of the primitives with `is-managed=false`. */
export const unmanagedPrimitives = memoize((configuration: Configuration) =>
  primitivesWith(configuration, "is-managed", false),
);

/** Returns the ids of the primitives with `maintenance=true`. */
export const primitivesInMaintenance = memoize((configuration: Configuration) =>
  primitivesWith(configuration, "maintenance", true),
);

/** A group, a clone, a template and `rsc_defaults` pass the meta-attribute on. Rules are not evaluated. */
function primitivesWith(configuration: Configuration, name: string, expected: boolean): ReadonlySet<ResourceId> {
  const collect = (resource: Resource, inherited: string | undefined): ResourceId[] => {
    const meta =
      resource.kind === "primitive" ? primitiveValues(resource, configuration).meta : effectiveValues(resource.meta);
    const value = meta[name] ?? inherited;
    if (resource.kind !== "primitive") return childResources(resource).flatMap((child) => collect(child, value));
    return parseBoolean(value ?? "") === expected ? [resource.id] : [];
  };
  const byDefault = effectiveValues(configuration.rscDefaults)[name];
  return new Set(configuration.resources.flatMap((resource) => collect(resource, byDefault)));
}
