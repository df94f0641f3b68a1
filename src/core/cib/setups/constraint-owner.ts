/** Tells the constraints of a set-up from those that an administrator has added. Constraints have no meta-attributes. */

import { INFINITY } from "../../model/score.js";
import type { Configuration, Constraint } from "../configuration.js";
import { constraintReferences } from "../editing/references.js";
import { checkRulesOf } from "./check-rules.js";
import { type StoredSetup, setupContaining } from "./setups.js";

/** Returns the set-up whose preference or check rule this is, or whose parts it keeps together. Otherwise undefined. */
export function setupOfConstraint(configuration: Configuration, constraint: Constraint): StoredSetup | undefined {
  const [setup, ...others] = constraintReferences(constraint).map((id) => setupContaining(configuration, id));
  if (!setup || others.some((other) => other !== setup)) return undefined;
  const isOwn =
    constraint === setup.preference ||
    setup.ties.includes(constraint) ||
    (constraint.kind === "colocation" && constraint.score >= INFINITY) ||
    (constraint.kind === "order" && constraint.id.startsWith(`${constraint.then}-after-`)) ||
    checkRulesOf(configuration, setup).includes(constraint);
  return isOwn ? setup : undefined;
}
