/**
 * Detects colocations of a resource with itself or with one of its members, which the scheduler ignores. Naming the
 * same resource twice in a simple colocation is an error. An overlap through groups, sets, tags or templates is a
 * warning.
 */
import type { ResourceId } from "../../model/names.js";
import { allResources, type ColocationConstraint, type Configuration, type ResourceSet } from "../configuration.js";
import type { Path } from "../path.js";
import type { Issues } from "./issue.js";

export function checkSelfColocations(issues: Issues, configuration: Configuration): void {
  const expansions = new IdExpansions(configuration);
  for (const constraint of configuration.constraints) {
    const path = ["constraints", constraint.id];
    if (constraint.kind === "colocation") checkPair(issues, path, constraint, expansions);
    if (constraint.kind === "colocation-set") checkSets(issues, [...path, "colocation"], constraint.sets, expansions);
  }
}

function checkPair(
  issues: Issues,
  path: Path,
  { resource, with: primary }: ColocationConstraint,
  expansions: IdExpansions,
): void {
  const itemPath = [...path, "with"];
  if (resource === primary) issues.error(itemPath, `${resource} cannot be colocated with itself`);
  else if (expansions.overlap(resource, primary)) issues.warning(itemPath, noEffectMessage(resource, primary));
}

function checkSets(issues: Issues, path: Path, sets: readonly ResourceSet[], expansions: IdExpansions): void {
  const earlierMembers: ResourceId[] = [];
  for (const [index, { members }] of sets.entries()) {
    for (const [position, member] of members.entries()) {
      const overlapping = earlierMembers.find((other) => expansions.overlap(other, member));
      const itemPath = [...path, "sets", String(index), String(position)];
      if (overlapping !== undefined) issues.warning(itemPath, noEffectMessage(member, overlapping));
      earlierMembers.push(member);
    }
  }
}

function noEffectMessage(first: ResourceId, second: ResourceId): string {
  const pair = first === second ? `${first} with itself` : `${first} with ${second} (one contains the other)`;
  return `a colocation of ${pair} has no effect`;
}

/** Expands each id to the resources that it covers: a resource's descendants, a tag's members or a template's users. */
class IdExpansions {
  private readonly parts = new Map<ResourceId, ReadonlySet<ResourceId>>();

  constructor(configuration: Configuration) {
    for (const resource of allResources(configuration)) {
      const descendants = allResources({ ...configuration, resources: [resource] });
      this.parts.set(resource.id, new Set(descendants.map(({ id }) => id)));
    }
    const primitives = allResources(configuration).filter((resource) => resource.kind === "primitive");
    for (const { id } of configuration.templates ?? []) {
      const users = primitives.filter(({ template }) => template === id);
      this.parts.set(id, new Set(users.map((user) => user.id)));
    }
    for (const { id, members } of configuration.tags ?? [])
      if (!this.parts.has(id)) this.parts.set(id, new Set(members));
  }

  overlap(first: ResourceId, second: ResourceId): boolean {
    return this.contains(first, second) || this.contains(second, first);
  }

  private contains(outer: ResourceId, inner: ResourceId): boolean {
    return outer === inner || (this.parts.get(outer)?.has(inner) ?? false);
  }
}
