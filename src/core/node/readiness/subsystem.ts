/** Tests that this node could take over each resource. See docs/internals/service-health.md. */

import type { Subsystem } from "../context/subsystem.js";
import { answerReadinessRequests } from "./dc.js";
import { isPlanPending, updatePlan } from "./plan.js";
import { dropDiscardedFailures, finishOperation, handleTestResult, releaseOverdueFailures } from "./results.js";
import { handleTestRequest } from "./rounds.js";
import { handleNetworkChange, runDueTests, trackImpairment, trackShortage } from "./schedule.js";
import { INITIAL_READINESS_DC_STATE, INITIAL_READINESS_STATE, type NodeState } from "./state.js";
import { startTrial } from "./trials.js";

export const READINESS = {
  name: "readiness",

  initialState: () => INITIAL_READINESS_STATE,
  initialDcState: () => INITIAL_READINESS_DC_STATE,
  inputs: {
    "network-changed": (context, { hasSameNetworks }) => handleNetworkChange(context, hasSameNetworks),
    "readiness-checked": (context, { correlationId, result }) => handleTestResult(context, correlationId, result),
    "process-exited": dropDiscardedFailures,
    "operation-finished": (context, { correlationId, result }) => finishOperation(context, correlationId, result),
  },
  messagesFromDc: {
    "check-readiness": (context, { view, round }) => handleTestRequest(context, view, round),
    "check-resource": startTrial,
  },
  finish(context) {
    updatePlan(context);
    trackImpairment(context);
    trackShortage(context);
    runDueTests(context);
    releaseOverdueFailures(context);
    if (context.state.dc) answerReadinessRequests(context);
  },
  polls: isPlanPending,
  // Replanning is not urgent, and waits for the next heartbeat.
  deadline: (state, now) =>
    Math.min(
      state.readiness.due,
      state.readiness.resultDue > now ? state.readiness.resultDue : Infinity,
      state.readiness.heldFailures[0]?.until ?? Infinity,
      state.dc?.readiness.requests[0]?.until ?? Infinity,
    ),
} as const satisfies Subsystem<NodeState>;
