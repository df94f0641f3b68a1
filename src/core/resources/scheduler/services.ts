/**
 * Services: the resources that clients use, each with everything that must run on the same node for it to be of use.
 * The assessment (core/health/forecast) and the measurement of outages share this definition.
 */

import { isAddressAgent, isHelperAgent } from "../../cib/agent-traits.js";
import type { ResourceId } from "../../model/names.js";
import { INFINITY } from "../../model/score.js";
import { colocationLinks } from "./compile/colocations.js";
import { type CompileContext, needsPromotion, topLevelOf } from "./compile/context.js";
import { type PrimitiveSettings, primitivesIn, type ResourceSettings } from "./resolve/settings.js";

/**
 * From the least to the most important. `optional`: it has `critical=false`, and other resources do not. `background`:
 * an ordinary clone beside a main service that does not depend on it.
 */
const KINDS = ["optional", "background", "main"] as const;

export interface Service {
  /** The id of a top-level resource. */
  readonly id: ResourceId;
  readonly kind: (typeof KINDS)[number];
  /** The primitives that it needs: its own, followed by those that it is colocated with. */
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
  /** Only the promoted instance of the dependent needs the primary. */
  readonly whilePromoted: boolean;
}

/** Returns whether the primitive serves the cluster and not its clients: a fence device, a check or a notify script. */
export function isHelper({ agent, isFenceDevice }: PrimitiveSettings): boolean {
  return isFenceDevice || isHelperAgent(agent);
}

/**
 * Returns the enabled services, in configuration order.
 *
 * A resource is only a part of another service if that one is at least as important, and has a mandatory colocation
 * with it. An address that follows another address does not replace it.
 */
export function findServices(context: CompileContext): Service[] {
  const enabled = context.settings.resources.filter((resource) => enabledPrimitives(resource).length > 0);
  const hasCritical = enabled.some((resource) => criticalPrimitives(resource).length > 0);
  const kindOf = (resource: ResourceSettings): Service["kind"] => {
    if (hasCritical && criticalPrimitives(resource).length === 0) return "optional";
    return resource.kind !== "clone" || resource.promotable || isAddress(resource) ? "main" : "background";
  };
  const dependencies = Map.groupBy(findDependencies(context), ({ dependent }) => dependent);
  const needs = new Map(enabled.map((resource) => [resource, neededResources(resource, dependencies)]));
  const replaced = new Set<ResourceSettings>();
  // A resource that has been replaced replaces no other, so one of a cycle remains.
  for (const [root, needed] of needs) {
    for (const [other, mustBePromoted] of replaced.has(root) ? [] : needed) {
      const isDistinct = (isAddress(root) && isAddress(other)) || (needsPromotion(other) && !mustBePromoted);
      if (other !== root && !isDistinct && KINDS.indexOf(kindOf(root)) >= KINDS.indexOf(kindOf(other)))
        replaced.add(other);
    }
  }
  const roots = [...needs].filter(([root]) => !replaced.has(root));
  const hasMain = roots.some(([root]) => kindOf(root) === "main");
  return roots.map(([root, needed]) => {
    const kind = kindOf(root) === "background" && !hasMain ? "main" : kindOf(root);
    const parts = [...needed].flatMap(([resource, mustBePromoted]) => {
      const critical = resource === root ? criticalPrimitives(root) : [];
      return (critical.length > 0 ? critical : enabledPrimitives(resource)).map(({ id }) => ({ id, mustBePromoted }));
    });
    return { id: root.id, kind, parts };
  });
}

function findDependencies(context: CompileContext): Dependency[] {
  const links = context.input.configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== "colocation" && constraint.kind !== "colocation-set") return [];
    return (constraint.nodeAttribute ?? "#uname") === "#uname" ? colocationLinks(context, constraint) : [];
  });
  return links
    .filter(({ score }) => score >= INFINITY)
    .flatMap(({ dependents, role, primaries, withRole }) =>
      dependents.map(topLevelOf).flatMap((dependent) =>
        primaries.map(topLevelOf).flatMap((primary) => {
          const mustBePromoted = withRole === "Promoted" && primary.kind === "clone" && primary.promotable;
          const whilePromoted = role === "Promoted" && dependent.kind === "clone" && dependent.promotable;
          return primary === dependent ? [] : { dependent, primary, mustBePromoted, whilePromoted };
        }),
      ),
    );
}

/** Returns the root and its direct and indirect primaries, each with whether it must be promoted. */
function neededResources(
  root: ResourceSettings,
  dependencies: ReadonlyMap<ResourceSettings, readonly Dependency[]>,
): Map<ResourceSettings, boolean> {
  const needed = new Map<ResourceSettings, boolean>();
  const queue = [{ primary: root, mustBePromoted: needsPromotion(root) }];
  for (const { primary, mustBePromoted } of queue) {
    if (needed.get(primary) === true || needed.get(primary) === mustBePromoted) continue;
    needed.set(primary, mustBePromoted);
    queue.push(...(dependencies.get(primary) ?? []).filter(({ whilePromoted }) => mustBePromoted || !whilePromoted));
  }
  return needed;
}

/**
 * Returns the primitives that are meant to run, without helpers. A disabled member of a group also stops the members
 * after it.
 */
function enabledPrimitives(resource: ResourceSettings): readonly PrimitiveSettings[] {
  const primitives = primitivesIn(resource);
  const firstDisabled = primitives.findIndex(({ targetRole }) => targetRole === "Stopped");
  return (firstDisabled < 0 ? primitives : primitives.slice(0, firstDisabled)).filter((each) => !isHelper(each));
}

/**
 * Returns the enabled primitives up to the last critical one. A critical member of a group needs the members before it.
 */
function criticalPrimitives(resource: ResourceSettings): readonly PrimitiveSettings[] {
  const primitives = enabledPrimitives(resource);
  return primitives.slice(0, primitives.findLastIndex(({ critical }) => critical) + 1);
}

function isAddress(resource: ResourceSettings): boolean {
  return primitivesIn(resource).every(({ agent }) => isAddressAgent(agent));
}
