/** Compares what this node serves before and after its turn in a rolling restart or reload. See docs/internals/service-health.md. */

import type { Subsystem } from "../context/subsystem.js";
import { updateTests } from "./plan.js";
import { handleReload, handleSurvey, restartsDeadline, updateRuns } from "./runs.js";
import { INITIAL_RESTARTS_STATE, type NodeState } from "./state.js";

export const RESTARTS = {
  name: "restarts",

  initialState: () => INITIAL_RESTARTS_STATE,
  inputs: {
    "servers-surveyed": (context, { correlationId, survey }) => handleSurvey(context, correlationId, survey),
  },
  messagesFromDc: { reload: handleReload },
  reconcile(context) {
    if (context.state.dc?.phase === "ready") updateTests(context);
    updateRuns(context);
  },
  // A reload ends in the `finish` of the files.
  finish: updateRuns,
  deadline: restartsDeadline,
} as const satisfies Subsystem<NodeState>;
