/**
 * The location constraints that `crm resource move --pin` and `ban` create and `clear` removes. They have Pacemaker's
 * ids: `cli-prefer-RSC` and `cli-ban-RSC-on-NODE`.
 */
import type { NodeName, ResourceId } from "../../model/names.js";
import { INFINITY, type Score } from "../../model/score.js";
import type { Constraint, LocationConstraint } from "../configuration.js";

export function isCliConstraint(constraint: Constraint): constraint is LocationConstraint {
  return constraint.kind === "location" && isCliConstraintId(constraint.id);
}

export function isCliConstraintId(id: string): boolean {
  return /^cli-(prefer|ban|standby)-/.test(id);
}

/** Returns whether `id` is one that `move` or `ban` gives a constraint of this resource. */
export function isCliConstraintOf(id: string, resource: ResourceId): boolean {
  return [`cli-prefer-${resource}`, `cli-standby-${resource}`].includes(id) || id.startsWith(`cli-ban-${resource}-on-`);
}

/**
 * Creates a `cli-prefer` constraint if `score` is positive, and a `cli-ban` constraint otherwise. `until` is the expiry
 * time in ISO 8601 format.
 */
export function cliConstraint(
  resource: ResourceId,
  node: NodeName,
  score: Score,
  until?: string,
  role?: "Promoted",
): LocationConstraint {
  return {
    kind: "location",
    id: score > 0 ? `cli-prefer-${resource}` : `cli-ban-${resource}-on-${node}`,
    resource,
    node,
    score: score > 0 ? INFINITY : -INFINITY,
    ...(role === undefined ? {} : { role }),
    ...(until === undefined ? {} : { until }),
  };
}
