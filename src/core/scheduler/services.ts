/**
 * Services: the resources that clients use, each with everything that must run on the same node for it to be of use.
 * The verdict and the measurement of outages share this definition.
 */
import { ADDRESS_AGENTS } from "../cib/address-agents.js";
import type { ResourceId } from "../model/names.js";
import { INFINITY } from "../model/score.js";
import { colocationLinks } from "./compile/colocations.js";
import { type CompileContext, cloneOf } from "./compile/context.js";
import { type PrimitiveSettings, primitivesIn, type ResourceSettings } from "./resolve/settings.js";

export interface Service {
  /** The id of a top-level resource. */
  readonly id: ResourceId;
  /** Its enabled primitives, followed by those that it is colocated with. */
  readonly parts: readonly ServicePart[];
}

export interface ServicePart {
  readonly id: ResourceId;
  readonly mustBePromoted: boolean;
}

interface Dependency {
  readonly dependent: ResourceSettings;
  readonly primary: ResourceSettings;
  readonly mustBePromoted: boolean;
}

/**
 * Returns the enabled services, in configuration order.
 *
 * A resource that another one has a mandatory colocation with is only a part of that service, except that an address
 * which follows another address does not replace it. Ordinary clones, such as a connectivity check, are services only
 * in a cluster that has no others.
 */
export function findServices(context: CompileContext): Service[] {
  const enabled = context.settings.resources.filter((resource) => enabledPrimitives(resource).length > 0);
  const dependencies = findDependencies(context).filter(({ dependent }) => enabled.includes(dependent));
  const parts = new Set(
    dependencies.flatMap(({ dependent, primary }) => (isAddress(dependent) && isAddress(primary) ? [] : primary)),
  );
  const roots = enabled.filter((resource) => !parts.has(resource));
  const services = roots.filter((resource) => resource.kind !== "clone" || resource.promotable || isAddress(resource));
  return (services.length > 0 ? services : roots).map((resource) => toService(resource, dependencies));
}

function findDependencies(context: CompileContext): Dependency[] {
  const links = context.input.configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== "colocation" && constraint.kind !== "colocation-set") return [];
    return (constraint.nodeAttribute ?? "#uname") === "#uname" ? colocationLinks(context, constraint) : [];
  });
  return links
    .filter(({ score }) => score >= INFINITY)
    .flatMap(({ dependents, primaries, withRole }) =>
      dependents.map(topLevel).flatMap((dependent) =>
        primaries.map(topLevel).flatMap((primary) => {
          const mustBePromoted = withRole === "Promoted" && primary.kind === "clone" && primary.promotable;
          return primary === dependent ? [] : { dependent, primary, mustBePromoted };
        }),
      ),
    );
}

function topLevel(resource: ResourceSettings): ResourceSettings {
  return cloneOf(resource) ?? (resource.kind === "primitive" ? resource.group : undefined) ?? resource;
}

function toService(root: ResourceSettings, dependencies: readonly Dependency[]): Service {
  const needed = new Map([[root, root.kind === "clone" && root.promotable && root.targetRole === "Started"]]);
  // Iterating over a Map also visits the items that are added during the loop.
  for (const resource of needed.keys())
    for (const { dependent, primary, mustBePromoted } of dependencies)
      if (dependent === resource) needed.set(primary, mustBePromoted || (needed.get(primary) ?? false));
  const parts = [...needed].flatMap(([resource, mustBePromoted]) =>
    enabledPrimitives(resource).map(({ id }) => ({ id, mustBePromoted })),
  );
  return { id: root.id, parts };
}

/** A disabled member of a group also stops the members after it. */
function enabledPrimitives(resource: ResourceSettings): readonly PrimitiveSettings[] {
  const primitives = primitivesIn(resource).filter(({ isFenceDevice }) => !isFenceDevice);
  const firstDisabled = primitives.findIndex(({ targetRole }) => targetRole === "Stopped");
  return firstDisabled < 0 ? primitives : primitives.slice(0, firstDisabled);
}

function isAddress(resource: ResourceSettings): boolean {
  return primitivesIn(resource).every(({ agent }) => ADDRESS_AGENTS.includes(agent.type));
}
