/** The text of pending move, restart and fencing requests, and of the constraints that moves and bans have left. */

import { afterAbandonedDrill } from "../../core/change/drill-constraints.js";
import type { LocationConstraint } from "../../core/cib/configuration.js";
import { expiryTime } from "../../core/cib/constraints/constraint-expiry.js";
import { isWayBack } from "../../core/cib/constraints/drill-constraints.js";
import { clearCommand, whyCommand } from "../../core/cib/setups/resource-names.js";
import { pendingRequests } from "../../core/cib/status.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { memoize } from "../../core/model/records.js";
import { describeRequest } from "../../core/protocol/activity.js";
import { holdersOf } from "../../core/resources/scheduler/move-request.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { item, type Line, styled } from "./lines.js";

export function requestItems({ state }: StatusModel): Line[] {
  return pendingRequests(state.status).map((request) => item(1, styled(describeRequest(request), "warning")));
}

export function describeCliConstraint(model: StatusModel, constraint: LocationConstraint): string {
  const { resource, node, score, role } = constraint;
  const until = expiryTime(constraint);
  if (until !== undefined && isWayBack(constraint)) return describeWayBack(model, constraint, until);
  const subject = role === "Promoted" ? `the primary of ${resource}` : resource;
  const untilText = until === undefined ? "" : ` until ${formatDate(until)}`;
  const hint = `to remove: ${clearCommand(model.view.input.configuration, resource)}`;
  return `${subject} is ${score < 0 ? "banned from" : "pinned to"} ${node}${untilText} (${hint})`;
}

const forecastReturn = memoize(({ state, now }: StatusModel) => afterAbandonedDrill(state, now));

/** Asks the scheduler, because many things can keep a resource from its former node. */
function describeWayBack(model: StatusModel, { resource, node }: LocationConstraint, until: number): string {
  const future = unlessThrown(() => forecastReturn(model));
  const holders = future ? holdersOf(future, resource) : [node];
  const when = `at ${formatDate(until)}, unless the drill goes on`;
  if (holders.includes(node)) return `${resource} returns to ${node} ${when}`;
  const [next] = holders.filter((each) => !holdersOf(model.view, resource).includes(each));
  if (next !== undefined) return `${resource} cannot return to ${node}, and moves to ${next} ${when}`;
  const why = whyCommand(model.view.input.configuration, resource, node);
  return `${resource} cannot return to ${node} after the drill (for the reason, run: ${why})`;
}
