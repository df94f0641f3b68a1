/** The sections for negative location constraints and for constraints created by `move` and `ban`. */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { expiryTime } from "../../core/cib/constraint-expiry.js";
import { activeCliConstraints, filterBans } from "../constraints.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, styled } from "./lines.js";

export function banLines(model: StatusModel, options: DisplayOptions): Line[] {
  const bans = options.sections.has("bans") ? filterBans(model, options) : [];
  return bans.length > 0
    ? [heading("Negative Location Constraints:"), ...bans.map((ban) => item(1, banText(ban)))]
    : [];
}

function banText({ id, resource, node, role }: LocationConstraint): string {
  return `${id}\tprevents ${resource} from ${role === "Promoted" ? "becoming Promoted" : "running"} on ${node}`;
}

/** Shown by default, because a forgotten `move` or `ban` looks like a cluster that does not fail over. */
export function cliConstraintLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("resources")) return [];
  const constraints = activeCliConstraints(model);
  if (constraints.length === 0) return [];
  return [
    heading("Move and Ban Constraints:"),
    ...constraints.map((constraint) => item(1, styled(cliConstraintText(constraint), "warning"))),
  ];
}

function cliConstraintText(constraint: LocationConstraint): string {
  const { resource, node, score } = constraint;
  const until = expiryTime(constraint);
  const untilText = until === undefined ? "" : ` until ${formatDate(until)}`;
  const hint = `to remove: crm resource clear ${resource}`;
  return `${resource} is ${score < 0 ? "banned from" : "pinned to"} ${node}${untilText} (${hint})`;
}
