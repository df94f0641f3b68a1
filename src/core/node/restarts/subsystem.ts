/** Compares what this node serves before and after its turn in a rolling restart. See docs/internals/service-health.md. */

import type { Subsystem } from "../context/subsystem.js";
import { handleSurvey, restartsDeadline, updateRuns } from "./runs.js";
import { INITIAL_RESTARTS_STATE, type NodeState } from "./state.js";

export const RESTARTS = {
  name: "restarts",

  initialState: () => INITIAL_RESTARTS_STATE,
  inputs: {
    "servers-surveyed": (context, { correlationId, survey }) => handleSurvey(context, correlationId, survey),
  },
  reconcile: updateRuns,
  deadline: restartsDeadline,
} as const satisfies Subsystem<NodeState>;
