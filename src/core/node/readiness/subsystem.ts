/** Checks that this node could take over each resource. See docs/internals/readiness.md. */

import type { Subsystem } from "../context/subsystem.js";
import { backendDeadline, trackBackends } from "./backends.js";
import { answerReadinessRequests, handleReadinessReport } from "./dc.js";
import { isPlanPending, updatePlan } from "./plan.js";
import { handleCheckRequest, reportReadiness } from "./report.js";
import { dropDiscardedFailures, finishOperation, handleCheckResult, releaseOverdueFailures } from "./results.js";
import { handleNetworkChange, runDueChecks, trackImpairment } from "./schedule.js";
import { INITIAL_READINESS_DC_STATE, INITIAL_READINESS_STATE, type NodeState } from "./state.js";
import { startResourceCheck } from "./trials.js";

export const READINESS = {
  name: "readiness",

  initialState: () => INITIAL_READINESS_STATE,
  initialDcState: () => INITIAL_READINESS_DC_STATE,
  inputs: {
    "network-changed": handleNetworkChange,
    "readiness-checked": (context, { correlationId, result }) => handleCheckResult(context, correlationId, result),
    "process-exited": dropDiscardedFailures,
    "operation-finished": (context, { correlationId, result }) => finishOperation(context, correlationId, result),
  },
  messagesFromDc: {
    "check-readiness": (context, { view, round }) => handleCheckRequest(context, view, round),
    "check-resource": startResourceCheck,
  },
  messagesToDc: {
    readiness: (context, message, from) => handleReadinessReport(context, from.node, message),
  },
  reconcile: trackBackends,
  finish(context) {
    updatePlan(context);
    trackImpairment(context);
    runDueChecks(context);
    releaseOverdueFailures(context);
    reportReadiness(context);
    if (context.state.dc) answerReadinessRequests(context);
  },
  polls: (state) => state.readiness.sent !== undefined || isPlanPending(state),
  // Replanning and resending are not urgent, and wait for the next heartbeat.
  deadline: (state, now) =>
    Math.min(
      state.readiness.due,
      backendDeadline(state),
      state.readiness.resultDue > now ? state.readiness.resultDue : Infinity,
      state.readiness.heldFailures[0]?.until ?? Infinity,
      state.dc?.readiness.requests[0]?.until ?? Infinity,
    ),
} as const satisfies Subsystem<NodeState>;
