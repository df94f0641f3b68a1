/**
 * Compiles colocation constraints into solver relations (Pacemaker Explained, "Placing Resources Relative to other
 * Resources").
 */
import type { ColocationConstraint, ColocationSetConstraint } from "../../../cib/configuration.js";
import { adjacentPairs, dependentsIn, primariesIn } from "../../../cib/constraints/resource-set.js";
import type { Role } from "../../../model/role.js";
import { INFINITY, type Score } from "../../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import { ruleHolds } from "../resolve/rules.js";
import { type PrimitiveSettings, primitivesIn, type ResourceSettings } from "../resolve/settings.js";
import type { Colocation, Selector } from "../solve/problem.js";
import {
  type CompileContext,
  cloneOf,
  type ExpandedSet,
  expandSets,
  instanceIndexes,
  instancesIn,
  leadingPrimitives,
  overlap,
  resourcesNamed,
  trailingPrimitives,
} from "./context.js";
import { leadingInstances, occupyingPrimitives, type RelationContext } from "./group-members.js";
import type { Source } from "./source.js";

type AnyColocation = ColocationConstraint | ColocationSetConstraint;

/** Each of `dependents` is colocated with each of `primaries`. */
interface ColocationLink {
  readonly dependents: readonly ResourceSettings[];
  readonly role: Role | undefined;
  readonly primaries: readonly ResourceSettings[];
  readonly withRole: Role | undefined;
  readonly score: Score;
}

export function compileColocations(context: RelationContext): Colocation<Source>[] {
  return context.input.configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== "colocation" && constraint.kind !== "colocation-set") return [];
    return colocationLinks(context, constraint).flatMap((link) => linkToRelations(context, constraint, link));
  });
}

export function colocationLinks(context: CompileContext, constraint: AnyColocation): ColocationLink[] {
  return constraint.kind === "colocation" ? plainLinks(context, constraint) : setLinks(context, constraint);
}

function plainLinks(context: CompileContext, constraint: ColocationConstraint): ColocationLink[] {
  const { lifetime, role, withRole, score } = constraint;
  if (lifetime && !ruleHolds(lifetime, { now: context.settings.now })) return [];
  const dependents = resourcesNamed(context, constraint.resource);
  return [{ dependents, role, primaries: resourcesNamed(context, constraint.with), withRole, score }];
}

/**
 * Returns the links of a colocation with sets: a member follows the previous one, and a set the next set (Pacemaker
 * Explained, "Colocating Sets of Resources").
 */
function setLinks(context: CompileContext, { sets, score }: ColocationSetConstraint): ColocationLink[] {
  const expanded = expandSets(context, sets);
  const betweenSets = adjacentPairs(expanded).map(([set, next]) => ({
    dependents: dependentsIn(set),
    role: set.role,
    primaries: primariesIn(next),
    withRole: next.role,
    score,
  }));
  return [...expanded.flatMap((set) => linksWithin(set, set.score ?? score)), ...betweenSets];
}

/**
 * Returns the links between the members of one set. Being apart is not transitive, so with a negative score each member
 * avoids all earlier ones.
 */
function linksWithin({ members, role, sequential, ordering }: ExpandedSet, score: Score): ColocationLink[] {
  if (sequential === false) return [];
  const inPlacementOrder = ordering === "listed" ? members.toReversed() : members;
  return inPlacementOrder.slice(1).map((member, previous) => ({
    dependents: [member],
    role,
    primaries: inPlacementOrder.slice(score < 0 ? 0 : previous, previous + 1),
    withRole: role,
    score,
  }));
}

function linkToRelations(
  context: RelationContext,
  constraint: AnyColocation,
  link: ColocationLink,
): Colocation<Source>[] {
  const { score, role, withRole } = link;
  // A stopped instance has no node to compare.
  if (score === 0 || role === "Stopped" || withRole === "Stopped") return [];
  const source: Source = { kind: "constraint", id: constraint.id };
  const classes = nodeClasses(context, constraint.nodeAttribute);
  return link.dependents.flatMap((resource) => {
    const isMandatory = Math.abs(score) >= INFINITY;
    const instances = isMandatory
      ? leadingInstances(context, resource)
      : leadingPrimitives(resource).flatMap((primitive) => instancesIn(context, primitive));
    const dependent = buildSelector(resource, instances, role);
    // A member may stay unpromoted although the previous one is promoted.
    const bindsAll = isMandatory && dependent.role !== "unpromoted";
    const bound = bindsAll ? buildSelector(resource, instancesIn(context, resource), role) : dependent;
    const influence = constraint.influence ?? resource.critical;
    return link.primaries
      .flatMap((primary) => (overlap(resource, primary) ? [] : targetsIn(context, primary, score)))
      .map((target) => {
        const primary = buildSelector(target, usableInstances(context, target, score), withRole);
        return { kind: "colocation", dependent, bound, primary, score, classes, influence, source };
      });
  });
}

/**
 * Returns the primitives of `primary` that a colocation with this score refers to. A mandatory dependent needs the
 * whole of a group, except for the disabled members of a cloned one.
 */
function targetsIn(context: RelationContext, primary: ResourceSettings, score: Score): readonly PrimitiveSettings[] {
  if (score <= -INFINITY) return occupyingPrimitives(context, primary);
  if (score < INFINITY) return leadingPrimitives(primary);
  const members = primitivesIn(primary);
  const firstDisabledIndex = cloneOf(primary) ? members.findIndex(({ targetRole }) => targetRole === "Stopped") : -1;
  return firstDisabledIndex > 0
    ? members.slice(firstDisabledIndex - 1, firstDisabledIndex)
    : trailingPrimitives(primary);
}

/**
 * Returns the instances of `primary` that count for a colocation. Quorate rule: dependents leave a replica that has
 * failed and is blocked, because another replica can serve them.
 */
function usableInstances(
  context: CompileContext,
  primary: PrimitiveSettings,
  score: Score,
): readonly ObservedInstance[] {
  const instances = instancesIn(context, primary);
  return primary.clone && score > 0 ? instances.filter(({ blocked }) => !blocked) : instances;
}

const SELECTED_ROLES: Partial<Record<Role, Selector["role"]>> = { Promoted: "promoted", Unpromoted: "unpromoted" };

/**
 * Returns a selector for the instances in a role. Roles matter only for promotable clones (Pacemaker Explained,
 * "Colocation Properties").
 */
function buildSelector(
  resource: ResourceSettings,
  instances: readonly ObservedInstance[],
  role: Role | undefined,
): Selector {
  return {
    variables: instanceIndexes(instances),
    role: role && cloneOf(resource)?.promotable ? SELECTED_ROLES[role] : undefined,
  };
}

/**
 * Returns a class for each node, shared by nodes with the same value of the attribute, or undefined for a colocation by
 * node (Pacemaker Explained, "Colocation by Node Attribute"). The nodes that lack the attribute form one class.
 */
function nodeClasses({ settings }: CompileContext, attribute: string | undefined): number[] | undefined {
  if (attribute === undefined || attribute === "#uname") return undefined;
  const values = settings.nodes.map(({ attributes }) => attributes[attribute]?.toLowerCase());
  return values.map((value) => values.indexOf(value));
}
