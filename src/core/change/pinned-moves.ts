/** Judges a move that leaves a constraint, before it is made. The DC judges only one-shot moves. */

import type { Edit } from "../cib/editing/edits.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { forecast } from "../health/forecast/forecast.js";
import { at } from "../model/collections.js";
import type { ClusterState } from "../protocol/client-api.js";
import { describeDefeat, hasMoved } from "../resources/planner/move-check.js";
import { topLevelNamed } from "../resources/scheduler/compile/context.js";
import { currentView } from "../resources/scheduler/current.js";
import { holdersOf, movesPrimary, type OneShotMove } from "../resources/scheduler/move-request.js";
import { describeSuspension } from "../resources/scheduler/suspension.js";
import { applyChange } from "./change.js";

/**
 * Returns why the constraint would not move a primary, or undefined. It may be meant for later if the
 * resource is not running or not managed. `now` is in milliseconds since 1970. Throws if the scheduler does.
 */
export function findPinObstacle(
  state: ClusterState,
  edit: Extract<Edit, { kind: "add-location" }>,
  now: number,
): string | undefined {
  const view = currentView(inputWithSecrets(state, now));
  const top = topLevelNamed(view, edit.resource);
  const isPin = edit.score > 0;
  if (!top || !movesPrimary(view, top)) return undefined;
  if (holdersOf(view, top.id).length === 0 || describeSuspension(view, top.id)) return undefined;

  const future = forecast(applyChange(state, { kind: "edit", edit, comment: "" }, now), [], now);
  const move: OneShotMove = { kind: "move", resource: top.id, ...(isPin ? { to: edit.node } : { from: edit.node }) };
  return hasMoved(view, future.view, move) ? undefined : describeDefeat(at(future.runs, 0), move);
}
