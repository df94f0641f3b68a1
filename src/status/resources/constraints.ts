/** Selects the location constraints that status displays show. */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { isCliConstraint } from "../../core/cib/constraints/cli-constraints.js";
import { hasExpired } from "../../core/cib/constraints/constraint-expiry.js";
import { compareNames } from "../../core/model/names.js";
import { expandLocation } from "../../core/resources/scheduler/compile/locations.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";

/** Returns the negative constraints whose id starts with `banPrefix`, sorted by id. */
export function filterBans(model: StatusModel, { banPrefix }: DisplayOptions): LocationConstraint[] {
  return negativeConstraints(model)
    .filter(({ id }) => id.startsWith(banPrefix))
    .sort((a, b) => compareNames(a.id, b.id));
}

/** Returns the unexpired location constraints created by `move` and `ban`. */
export function activeCliConstraints({ state, now }: StatusModel): LocationConstraint[] {
  const locations = state.revision.configuration.constraints.filter((each) => each.kind === "location");
  return locations.filter((location) => isCliConstraint(location) && !hasExpired(location, now));
}

/**
 * Returns the location constraints with a negative score. A constraint with rules, a pattern or sets has one entry for
 * each resource and node that it now bans.
 */
export function negativeConstraints({ state, view }: StatusModel): LocationConstraint[] {
  const { constraints } = state.revision.configuration;
  const plain = constraints.filter((each) => each.kind === "location");
  const expanded = constraints.flatMap((each) => (each.kind === "location-rule" ? expandLocation(view, each) : []));
  return [...plain, ...expanded].filter(({ score }) => score < 0);
}
