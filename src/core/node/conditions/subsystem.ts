/** Brings what each node has found out into the status. See docs/internals/service-health.md. */

import type { Subsystem } from "../context/subsystem.js";
import { backendDeadline, trackBackends } from "./backends.js";
import { storeConditions } from "./dc.js";
import { trackHungExecutors } from "./hung-executors.js";
import { reportConditions } from "./report.js";
import { INITIAL_CONDITIONS_DC_STATE, INITIAL_CONDITIONS_STATE, type NodeState } from "./state.js";

export const CONDITIONS = {
  name: "conditions",

  initialState: () => INITIAL_CONDITIONS_STATE,
  initialDcState: () => INITIAL_CONDITIONS_DC_STATE,
  messagesToDc: {
    conditions: (context, message, from) => storeConditions(context, from.node, message),
  },
  reconcile(context) {
    trackBackends(context);
    trackHungExecutors(context);
  },
  finish: reportConditions,
  // Resending is not urgent, and waits for the next heartbeat.
  polls: (state) => state.conditions.sent !== undefined,
  deadline: backendDeadline,
} as const satisfies Subsystem<NodeState>;
