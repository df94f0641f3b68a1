/**
 * Compiles location constraints into node preferences of primitives (Pacemaker Explained, "Location Properties";
 * Pacemaker Explained, "Using Rules to Determine Resource Location").
 */

import type { LocationConstraint, LocationRuleConstraint, ResourceDiscovery } from "../../../cib/configuration.js";
import { hasExpired } from "../../../cib/constraints/constraint-expiry.js";
import { isWayBack } from "../../../cib/constraints/drill-constraints.js";
import { append } from "../../../model/collections.js";
import { compilePattern } from "../../../model/pattern.js";
import type { Role } from "../../../model/role.js";
import { INFINITY, type Score } from "../../../model/score.js";
import { locationRuleScore, ruleHolds } from "../resolve/rules.js";
import { type PrimitiveSettings, primitivesIn, type ResourceSettings } from "../resolve/settings.js";
import { type CompileContext, cloneOf, expandSets, leadingPrimitives, resourcesNamed } from "./context.js";
import { ban, type Preference, preferNode } from "./preference.js";
import { supersededDrillConstraints } from "./superseded-drills.js";

type AnyLocation = LocationConstraint | LocationRuleConstraint;

export interface Locations {
  readonly preferences: readonly Preference[];
  /** The nodes on which `resource-discovery` forbids a probe. */
  readonly undiscovered: ReadonlySet<number>;
}

export const NO_LOCATIONS: Locations = { preferences: [], undiscovered: new Set() };

interface LocationPreference extends Preference {
  readonly source: { readonly kind: "constraint"; readonly id: string };
  readonly discovery: ResourceDiscovery | undefined;
}

/** A resource that a constraint applies to, with what its set or pattern adds. */
interface LocationSubject {
  readonly resource: ResourceSettings;
  readonly role?: Role;
  readonly score?: Score;
  readonly captures?: readonly (string | undefined)[];
}

export function compileLocations(context: CompileContext): ReadonlyMap<PrimitiveSettings, Locations> {
  const byPrimitive = new Map<PrimitiveSettings, LocationPreference[]>();
  const superseded = supersededDrillConstraints(context).map(({ id }) => id);
  for (const constraint of context.input.configuration.constraints) {
    if (constraint.kind !== "location" && constraint.kind !== "location-rule") continue;
    if (!inEffect(constraint, context.settings.now) || superseded.includes(constraint.id)) continue;
    for (const subject of resolveSubjects(context, constraint)) {
      for (const location of evaluateLocation(context, constraint, subject))
        addToPrimitives(byPrimitive, subject.resource, location);
    }
  }
  return new Map(
    context.settings.primitives.map((each) => [each, withImpliedBans(context, byPrimitive.get(each) ?? [])]),
  );
}

/**
 * Returns the scores that a constraint now gives, as one plain constraint for each resource, rule and node that it
 * matches.
 */
export function expandLocation(context: CompileContext, constraint: LocationRuleConstraint): LocationConstraint[] {
  const { id } = constraint;
  if (!inEffect(constraint, context.settings.now)) return [];
  return resolveSubjects(context, constraint).flatMap((subject) =>
    evaluateLocation(context, constraint, subject).flatMap(({ promotion, scoreOn }) =>
      context.settings.nodes.flatMap(({ index, name }): LocationConstraint[] => {
        const score = scoreOn(index);
        if (score === undefined) return [];
        const location = { kind: "location", id, resource: subject.resource.id, node: name, score } as const;
        return [promotion ? { ...location, role: "Promoted" } : location];
      }),
    ),
  );
}

function inEffect(constraint: AnyLocation, nowMs: number): boolean {
  if (constraint.kind === "location")
    return constraint.until === undefined || !(hasExpired(constraint, nowMs) || isWayBack(constraint));
  return !constraint.lifetime || ruleHolds(constraint.lifetime, { now: nowMs });
}

function resolveSubjects(context: CompileContext, constraint: AnyLocation): LocationSubject[] {
  const subjectsNamed = (id: string) => resourcesNamed(context, id).map((resource) => ({ resource }));
  if (constraint.kind === "location") return subjectsNamed(constraint.resource);
  if (constraint.of.kind === "resource") return subjectsNamed(constraint.of.id);
  if (constraint.of.kind === "pattern") return matchPattern(context, constraint.of.pattern);
  return expandSets(context, constraint.of.sets).flatMap(({ members, role, score }) =>
    members.map((resource) => ({ resource, role, score })),
  );
}

/**
 * Returns the top-level resources that match the pattern, with its captures (Pacemaker Explained, "Specifying locations
 * using pattern matching").
 */
function matchPattern({ settings }: CompileContext, text: string): LocationSubject[] {
  const negated = text.startsWith("!");
  const pattern = compilePattern(negated ? text.slice(1) : text);
  if (!pattern) return [];
  return settings.resources
    .map((resource) => ({ resource, captures: pattern.exec(resource.id) ?? undefined }))
    .filter(({ captures }) => (captures === undefined) === negated);
}

function evaluateLocation(
  context: CompileContext,
  constraint: AnyLocation,
  subject: LocationSubject,
): LocationPreference[] {
  const { settings } = context;
  const { resource, captures } = subject;
  const { id, discovery } = constraint;
  const source = { kind: "constraint", id } as const;
  if (constraint.kind === "location" || constraint.rules.length === 0) {
    const node = settings.nodesByName.get(constraint.node ?? "")?.index;
    const { scoreOn } = preferNode(source, node, subject.score ?? constraint.score ?? 0);
    return [{ source, promotion: (subject.role ?? constraint.role) === "Promoted", scoreOn, discovery }];
  }
  return constraint.rules.map((rule) => {
    const scores = settings.nodes.map((node) =>
      locationRuleScore(rule, { now: settings.now, node, resource, captures }),
    );
    return {
      source,
      promotion: (rule.role ?? subject.role) === "Promoted",
      scoreOn: (node) => scores[node],
      discovery,
    };
  });
}

/**
 * Adds a location preference to each primitive of the resource. A group's score must count once, so later members only
 * learn which nodes the constraint enables or bans.
 */
function addToPrimitives(
  byPrimitive: Map<PrimitiveSettings, LocationPreference[]>,
  resource: ResourceSettings,
  location: LocationPreference,
): void {
  if (location.promotion && !cloneOf(resource)?.promotable) return;
  const leading = new Set(leadingPrimitives(resource));
  const scoreOn = (node: number) => {
    const score = location.scoreOn(node);
    return score === undefined || score <= -INFINITY ? score : 0;
  };
  for (const primitive of primitivesIn(resource))
    append(byPrimitive, primitive, leading.has(primitive) ? location : { ...location, scoreOn });
}

/** Adds the bans of an opt-in cluster and of exclusive discovery, which both depend on all of the constraints. */
function withImpliedBans({ settings }: CompileContext, locations: readonly LocationPreference[]): Locations {
  const preferences: Preference[] = [...locations];
  if (!settings.options["symmetric-cluster"]) {
    const enabling = locations.filter(({ promotion }) => !promotion);
    preferences.push(ban({ kind: "opt-in" }, (node) => !anyApplies(enabling, node)));
  }
  if (!locations.some(({ discovery }) => discovery)) return { preferences, undiscovered: NO_LOCATIONS.undiscovered };

  const exclusive = locations.filter(({ discovery }) => discovery === "exclusive");
  const neverDiscovered = locations.filter(({ discovery }) => discovery === "never");
  const isExcluded = (node: number) => !anyApplies(exclusive, node);
  if (exclusive[0]) preferences.push(ban({ kind: "exclusive-discovery", id: exclusive[0].source.id }, isExcluded));
  const isUndiscovered = exclusive[0] ? isExcluded : (node: number) => anyApplies(neverDiscovered, node);
  return { preferences, undiscovered: new Set([...settings.nodes.keys()].filter(isUndiscovered)) };
}

function anyApplies(locations: readonly LocationPreference[], node: number): boolean {
  return locations.some((location) => location.scoreOn(node) !== undefined);
}
