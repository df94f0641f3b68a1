/** Selects the location constraints that status displays show. */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { isCliConstraint } from "../../core/cib/constraints/cli-constraints.js";
import { hasExpired } from "../../core/cib/constraints/constraint-expiry.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { compareNames } from "../../core/model/names.js";
import { expandLocation } from "../../core/scheduler/compile/locations.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";

/** Returns the negative constraints whose id starts with `banPrefix`, sorted by id. */
export function filterBans(model: StatusModel, { banPrefix }: DisplayOptions): LocationConstraint[] {
  return negativeConstraints(model)
    .filter(({ id }) => id.startsWith(banPrefix))
    .sort((a, b) => compareNames(a.id, b.id));
}

/** Returns the unexpired location constraints created by `move` and `ban`. */
export function activeCliConstraints(model: StatusModel): LocationConstraint[] {
  return locationConstraints(model).filter((location) => isCliConstraint(location) && !hasExpired(location, model.now));
}

function locationConstraints({ state }: StatusModel): LocationConstraint[] {
  return state.revision.configuration.constraints.flatMap((constraint) =>
    constraint.kind === "location" ? [constraint] : [],
  );
}

/**
 * Returns the location constraints with a negative score. A constraint with rules, a pattern or sets has one entry for
 * each resource and node that it now bans.
 */
export function negativeConstraints(model: StatusModel): LocationConstraint[] {
  return [...locationConstraints(model), ...ruleLocations(model)].filter(({ score }) => score < 0);
}

function ruleLocations({ state, now, view }: StatusModel): LocationConstraint[] {
  const constraints = state.revision.configuration.constraints.filter((each) => each.kind === "location-rule");
  if (constraints.length === 0) return [];
  const context = { ...view, input: inputWithoutSecrets(state, now) };
  return constraints.flatMap((constraint) => expandLocation(context, constraint));
}
