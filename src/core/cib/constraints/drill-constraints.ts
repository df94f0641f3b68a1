/**
 * The location constraints of a drill. Their ids are those of a pin or a ban with a suffix, so `crm resource clear`
 * removes them, and no rollback restores them.
 *
 * A *way back* names the node from which the drill has moved a resource. It has the score 0, and takes effect only once
 * it has expired (resources/scheduler/compile/ways-back.ts). It needs no field of its own, so every format and release keeps it.
 */

import type { NodeName, ResourceId } from "../../model/names.js";
import type { Constraint, LocationConstraint } from "../configuration.js";
import { cliConstraint } from "./cli-constraints.js";

/** Returns a pin or a ban of a drill. */
export function drillConstraint(...args: Parameters<typeof cliConstraint>): LocationConstraint {
  const constraint = cliConstraint(...args);
  return { ...constraint, id: `${constraint.id}-drill` };
}

export function wayBack(resource: ResourceId, node: NodeName): LocationConstraint {
  return { kind: "location", id: `cli-prefer-${resource}-drill-return`, resource, node, score: 0 };
}

export function isWayBack(constraint: Constraint): boolean {
  if (constraint.kind !== "location" || constraint.until === undefined || constraint.score !== 0) return false;
  return constraint.id === wayBack(constraint.resource, constraint.node).id;
}

/** Returns whether the constraint is a pin, a ban or a way back of a drill. */
export function isDrillConstraint(constraint: Constraint): boolean {
  if (constraint.kind !== "location" || constraint.until === undefined) return false;
  const { id, resource, node, score } = constraint;
  return isWayBack(constraint) || id === drillConstraint(resource, node, score).id;
}

export function listDrillConstraints(constraints: readonly Constraint[]): LocationConstraint[] {
  return constraints.filter((each) => each.kind === "location").filter(isDrillConstraint);
}
