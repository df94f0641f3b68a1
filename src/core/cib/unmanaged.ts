/** Which primitives have `is-managed=false`, for decisions that a node makes without the scheduler. */
import { parseBoolean } from "../model/boolean.js";
import type { ResourceId } from "../model/names.js";
import { memoize } from "../model/records.js";
import { type Configuration, childResources, type Resource } from "./configuration.js";
import { effectiveValues, primitiveValues } from "./options/attribute-sets.js";

/** Returns their ids. A group, a clone, a template and `rsc_defaults` pass the value on. Rules are not evaluated. */
export const unmanagedPrimitives = memoize((configuration: Configuration): ReadonlySet<ResourceId> => {
  const collect = (resource: Resource, inherited: string | undefined): ResourceId[] => {
    const meta =
      resource.kind === "primitive" ? primitiveValues(resource, configuration).meta : effectiveValues(resource.meta);
    const value = meta["is-managed"] ?? inherited;
    if (resource.kind !== "primitive") return childResources(resource).flatMap((child) => collect(child, value));
    return parseBoolean(value ?? "") === false ? [resource.id] : [];
  };
  const byDefault = effectiveValues(configuration.rscDefaults)["is-managed"];
  return new Set(configuration.resources.flatMap((resource) => collect(resource, byDefault)));
});
