/**
 * Removes the constraints of a drill that was killed, so that no later event takes a service back.
 *
 * Never: a way back is removed before the scheduler has acted on it, unless an administrator has moved the service.
 */

import type { Constraint } from "../../cib/configuration.js";
import { hasExpired } from "../../cib/constraints/constraint-expiry.js";
import { isWayBack, listDrillConstraints } from "../../cib/constraints/drill-constraints.js";
import { CLUSTER_AUTHOR } from "../../cib/revisions/revision.js";
import { deepEqual } from "../../model/deep-equal.js";
import { memoize } from "../../model/records.js";
import { cause, traceCause } from "../../model/trace.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { supersededDrillConstraints } from "../../resources/scheduler/compile/superseded-drills.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { findChangeObstacle, isWriting, proposeRevision } from "../config/commit.js";
import type { StepContext } from "./state.js";

/** Returns the constraints that are of no use after the scheduler run with this input. */
const findRemains = memoize((input: ScheduleInput) => {
  const own = listDrillConstraints(input.configuration.constraints);
  const view = own.some(isWayBack) ? tryView(input) : undefined;
  return {
    superseded: view ? supersededDrillConstraints(view) : [],
    expired: own.filter((each) => hasExpired(each, input.now)),
  };
});

/** The scheduler runs when a constraint expires and when a move is requested, so this needs no timer. */
export function removeDrillRemains(context: StepContext): void {
  if (context.state.dc?.phase !== "ready") return;
  const { lastSchedulerInput, transition, schedulerRun, rescheduleReason, revalidation } = context.dc.controller;
  if (!lastSchedulerInput) return;
  const { superseded, expired } = findRemains(lastSchedulerInput);
  const isIdle = !transition && !schedulerRun && !revalidation && rescheduleReason === undefined;
  const remains = isIdle ? [...superseded, ...expired] : superseded;
  if (remains.length === 0) return;

  const { configuration, previousMembership } = context.dc.replication.revision;
  // A drill that is still running may have renewed a constraint since that run.
  const isRemnant = (constraint: Constraint) => remains.some((each) => deepEqual(each, constraint));
  if (!configuration.constraints.some(isRemnant)) return;
  if (previousMembership || isWriting(context) || findChangeObstacle(context)) return;
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, cause("drill-remains", [], "remove the constraints that a drill has left")),
    configuration: { ...configuration, constraints: configuration.constraints.filter((each) => !isRemnant(each)) },
  };
  // No rollback if a member cannot write it: the DC would only try again.
  proposeRevision(context, draft, (revision) => ({ kind: "change-completed", revision, message: "" }));
}
