/** The text of pending move, restart and fencing requests, and of the constraints that moves and bans have left. */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { expiryTime } from "../../core/cib/constraints/constraint-expiry.js";
import { isWayBack } from "../../core/cib/constraints/drill-constraints.js";
import { clearCommand } from "../../core/cib/setups/resource-names.js";
import { describeRequest } from "../../core/protocol/activity.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { item, type Line, section, styled } from "./lines.js";

export function requestLines({ state }: StatusModel): Line[] {
  const items = state.status.oneShotRequests.map((request) => item(1, styled(describeRequest(request), "warning")));
  return section("Pending Requests:", items);
}

export function describeCliConstraint({ view }: StatusModel, constraint: LocationConstraint): string {
  const { resource, node, score, role } = constraint;
  const until = expiryTime(constraint);
  if (until !== undefined && isWayBack(constraint))
    return `${resource} returns to ${node} at ${formatDate(until)}, unless the drill goes on`;
  const subject = role === "Promoted" ? `the primary of ${resource}` : resource;
  const untilText = until === undefined ? "" : ` until ${formatDate(until)}`;
  const hint = `to remove: ${clearCommand(view.input.configuration, resource)}`;
  return `${subject} is ${score < 0 ? "banned from" : "pinned to"} ${node}${untilText} (${hint})`;
}
