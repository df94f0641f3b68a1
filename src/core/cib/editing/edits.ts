import { type NodeName, type ResourceId, sortedNames } from "../../model/names.js";
import { suggestName } from "../../model/nearest-name.js";
import { getOwn } from "../../model/records.js";
import type { RefusalCode } from "../../model/refusal.js";
import {
  allResources,
  type Configuration,
  type Constraint,
  type LocationConstraint,
  type NodeConfig,
  type Primitive,
  type Resource,
  type Template,
} from "../configuration.js";
import { cliConstraint, isCliConstraint } from "../constraints/cli-constraints.js";
import { hasExpired } from "../constraints/constraint-expiry.js";
import { changeProperties } from "../options/agent-properties.js";
import { changeOptions, OverriddenOptionError, type ValueChanges } from "../options/changes.js";
import { findOption, optionNames } from "../options/option.js";
import { CLONE_META } from "../options/registry.js";
import { withUpdatedCheckRules } from "../setups/check-rules.js";
import { withEndOfStandby } from "../standby.js";
import { mapResources, type ResourceChange } from "./map-resources.js";

export type EditResult =
  | { readonly kind: "changed"; readonly configuration: Configuration; readonly message: string }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

/** Applies an edit, or refuses it if it names an unknown object or would not take effect. `nodes` lists all nodes. */
export function applyEdit(configuration: Configuration, edit: Edit, nodes: readonly NodeName[]): EditResult {
  try {
    return dispatchEdit(configuration, edit, nodes);
  } catch (error) {
    if (!(error instanceof OverriddenOptionError)) throw error;
    return refuse("invalid", error.message);
  }
}

function dispatchEdit(configuration: Configuration, edit: Edit, nodes: readonly NodeName[]): EditResult {
  switch (edit.kind) {
    case "property": {
      const properties = changeProperties(configuration.properties, edit, edit.propertySet);
      return editSucceeded(
        properties === configuration.properties ? configuration : { ...configuration, properties },
        "",
      );
    }
    case "node-attribute":
      return editNode(configuration, edit, nodes, withAttributes);
    case "node-utilization":
      return editNode(configuration, edit, nodes, withUtilization);
    case "resource-meta":
      return editResource(configuration, edit.resource, (resource) =>
        withMeta(resource, edit, templateOf(resource, configuration)),
      );
    case "resource-params": {
      const edited = editPrimitive(configuration, edit, "has parameters", withParams);
      if (edited.kind === "refused") return edited;
      return { ...edited, configuration: withUpdatedCheckRules(configuration, edited.configuration) };
    }
    case "resource-utilization":
      return editPrimitive(configuration, edit, "has utilization", withUtilization);
    case "add-location":
      return addCliConstraint(configuration, edit, nodes);
    case "clear-locations":
      return clearCliConstraints(configuration, edit);
  }
}

function editSucceeded(configuration: Configuration, message: string): EditResult {
  return { kind: "changed", configuration, message };
}

function refuse(code: RefusalCode, message: string): EditResult {
  return { kind: "refused", code, message };
}

function refuseUnknownNode(node: NodeName, nodes: readonly NodeName[]): EditResult {
  return refuse("no-such-object", `Node "${node}" is not a cluster node${suggestName(node, nodes)}`);
}

function refuseIfUnknownResource(id: ResourceId, configuration: Configuration): EditResult | undefined {
  const ids = allResources(configuration).map((each) => each.id);
  return ids.includes(id) ? undefined : refuse("no-such-object", `Resource '${id}' not found${suggestName(id, ids)}`);
}

// ---- options and attributes ----

function editNode(
  configuration: Configuration,
  edit: ValueChanges & { readonly node: NodeName },
  nodes: readonly NodeName[],
  change: (node: NodeConfig, edit: ValueChanges) => NodeConfig,
): EditResult {
  if (!nodes.includes(edit.node)) return refuseUnknownNode(edit.node, nodes);
  const before = getOwn(configuration.nodes, edit.node) ?? { attributes: [] };
  const after = change(before, edit);
  if (after === before) return editSucceeded(configuration, "");
  const { [edit.node]: _replaced, ...others } = configuration.nodes;
  const { attributes, ...otherFields } = after;
  const isEmpty = attributes.length === 0 && Object.keys(otherFields).length === 0;
  return editSucceeded({ ...configuration, nodes: isEmpty ? others : { ...others, [edit.node]: after } }, "");
}

function withAttributes(node: NodeConfig, edit: ValueChanges): NodeConfig {
  const attributes = changeOptions(node.attributes, withEndOfStandby(edit));
  return attributes === node.attributes ? node : { ...node, attributes };
}

/** Edits the utilization of a node or a primitive. */
function withUtilization<Owner extends NodeConfig | Primitive>(
  owner: Owner,
  edit: ValueChanges,
  template?: Template,
): Owner {
  const { utilization: before = [], ...others } = owner;
  const utilization = changeOptions(before, edit, template?.utilization);
  if (utilization === before) return owner;
  return (utilization.length > 0 ? { ...others, utilization } : others) as Owner;
}

// ---- resources ----

function editResource(configuration: Configuration, id: ResourceId, change: ResourceChange): EditResult {
  const refusal = refuseIfUnknownResource(id, configuration);
  if (refusal) return refusal;
  const after = mapResources(configuration, (each) => (each.id === id ? change(each) : each));
  const isUnchanged = JSON.stringify(after.resources) === JSON.stringify(configuration.resources);
  return editSucceeded(isUnchanged ? configuration : after, "");
}

/**
 * Returns the result of applying `change` to a primitive, or a refusal if the id names no primitive. `capability`
 * completes the error message "only a primitive ...".
 */
function editPrimitive(
  configuration: Configuration,
  edit: ValueChanges & { readonly resource: ResourceId },
  capability: string,
  change: (primitive: Primitive, edit: ValueChanges, template?: Template) => Primitive,
): EditResult {
  const resource = allResources(configuration).find(({ id }) => id === edit.resource);
  if (resource && resource.kind !== "primitive")
    return refuse("invalid", `${edit.resource} is a ${resource.kind}: only a primitive ${capability}`);
  return editResource(configuration, edit.resource, (target) =>
    target.kind === "primitive" ? change(target, edit, templateOf(target, configuration)) : target,
  );
}

/**
 * Returns the resource with its meta-attributes changed. Setting or removing an option under one name removes its
 * aliases.
 */
function withMeta(resource: Resource, { set, remove }: ValueChanges, template?: Template): Resource {
  const names = [...Object.keys(set), ...remove];
  const aliases = names.flatMap((name) => findOption(CLONE_META, name) ?? []).flatMap(optionNames);
  return { ...resource, meta: changeOptions(resource.meta, { set, remove: [...remove, ...aliases] }, template?.meta) };
}

function withParams(primitive: Primitive, edit: ValueChanges, template?: Template): Primitive {
  return { ...primitive, params: changeOptions(primitive.params, edit, template?.params) };
}

function templateOf(resource: Resource, { templates }: Configuration): Template | undefined {
  return resource.kind === "primitive" ? templates?.find(({ id }) => id === resource.template) : undefined;
}

// ---- constraints made by move and ban ----

function addCliConstraint(
  configuration: Configuration,
  edit: Extract<Edit, { kind: "add-location" }>,
  nodes: readonly NodeName[],
): EditResult {
  const { resource, node } = edit;
  const refusal = refuseIfUnknownResource(resource, configuration);
  if (refusal) return refusal;
  if (!nodes.includes(node)) return refuseUnknownNode(node, nodes);
  const added = cliConstraint(resource, node, edit.score, edit.until, edit.role);
  const verb = edit.score > 0 ? "Move" : "Ban";
  if (configuration.constraints.some((each) => isCliConstraint(each) && isSameCliConstraint(each, added))) {
    const message = `${resource} is already ${edit.score > 0 ? "pinned to" : "banned from"} ${node} by constraint ${added.id}`;
    return refuse("already-exists", message);
  }
  const kept = configuration.constraints.filter(
    (each) => each.id === added.id || !(isCliConstraint(each) && each.resource === resource && each.node === node),
  );
  // A replaced constraint keeps its position, because reordering needs write access to all constraints.
  const index = kept.findIndex(({ id }) => id === added.id);
  return editSucceeded(
    { ...configuration, constraints: index < 0 ? [...kept, added] : kept.with(index, added) },
    `${verb} constraint created for ${resource} to ${node}`,
  );
}

function isSameCliConstraint(a: LocationConstraint, b: LocationConstraint): boolean {
  return a.id === b.id && a.node === b.node && a.score === b.score && a.until === b.until && a.role === b.role;
}

function clearCliConstraints(
  configuration: Configuration,
  edit: Extract<Edit, { kind: "clear-locations" }>,
): EditResult {
  const { resource, node, expiredBy } = edit;
  const refusal = refuseIfUnknownResource(resource, configuration);
  if (refusal) return refusal;
  const removedConstraints: readonly Constraint[] = configuration.constraints
    .filter(isCliConstraint)
    .filter((each) => each.resource === resource)
    .filter((each) => node === undefined || each.node === node)
    .filter((each) => expiredBy === undefined || hasExpired(each, expiredBy));
  if (removedConstraints.length === 0) {
    const description = `${expiredBy === undefined ? "" : "expired "}migration constraints${node === undefined ? "" : ` for ${node}`}`;
    return editSucceeded(configuration, `${resource} has no ${description}: nothing was removed`);
  }
  const constraints = configuration.constraints.filter((each) => !removedConstraints.includes(each));
  const names = sortedNames(removedConstraints.map(({ id }) => id)).join(", ");
  const message = `Removed migration constraints for ${resource} (${removedConstraints.length}: ${names})`;
  return editSucceeded({ ...configuration, constraints }, message);
}

/** A single change to the configuration, as a client requests it. */
export type Edit =
  /** `propertySet` is the agent's own property set in which to store the values (options/agent-properties.ts). */
  | ({ readonly kind: "property"; readonly propertySet?: string } & ValueChanges)
  | ({ readonly kind: "node-attribute"; readonly node: NodeName } & ValueChanges)
  | ({ readonly kind: "node-utilization"; readonly node: NodeName } & ValueChanges)
  | ({ readonly kind: "resource-meta"; readonly resource: ResourceId } & ValueChanges)
  | ({ readonly kind: "resource-params"; readonly resource: ResourceId } & ValueChanges)
  | ({ readonly kind: "resource-utilization"; readonly resource: ResourceId } & ValueChanges)
  /** Adds `cli-prefer-RSC` if `score` is INFINITY, or `cli-ban-RSC-on-NODE` if it is -INFINITY. */
  | {
      readonly kind: "add-location";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly score: number;
      readonly until?: string;
      /** Limits the constraint to the promoted role. */
      readonly role?: "Promoted";
    }
  /**
   * Removes `cli-prefer` and `cli-ban` constraints: all of them, or only those for `node`, or only those that had
   * expired at `expiredBy` (milliseconds since 1970).
   */
  | {
      readonly kind: "clear-locations";
      readonly resource: ResourceId;
      readonly node?: NodeName;
      readonly expiredBy?: number;
    };
