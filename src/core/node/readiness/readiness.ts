/** Standby readiness: the work of every step, and the timer. See docs/internals/readiness.md. */

import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { runDueChecks } from "./checks.js";
import { answerReadinessRequests } from "./dc.js";
import { updatePlan } from "./plan.js";
import { reportReadiness } from "./report.js";
import { releaseOverdueFailures } from "./results.js";
import { twoNodeDeadline, updateTwoNode } from "./two-node.js";

export function updateReadiness(context: StepContext): void {
  updatePlan(context);
  runDueChecks(context);
  releaseOverdueFailures(context);
  updateTwoNode(context);
  reportReadiness(context);
  if (context.state.dc) answerReadinessRequests(context);
}

/** Monotonic time. Replanning and resending are not urgent, and wait for the next heartbeat. */
export function readinessDeadline(state: NodeState): number {
  const { due: readinessDue, heldFailures } = state.readiness;
  const { dc } = state;
  return Math.min(
    twoNodeDeadline(state),
    readinessDue,
    heldFailures[0]?.until ?? Infinity,
    dc?.readiness.requests[0]?.until ?? Infinity,
  );
}
