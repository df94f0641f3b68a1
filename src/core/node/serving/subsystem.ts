/** Journals when this node provides each service. status/incidents/availability.ts derives the time without service from that. */

import type { Subsystem } from "../context/subsystem.js";
import { noteSignalledFault, updatePeriods } from "./periods.js";
import { reportPeriods } from "./report.js";
import { INITIAL_SERVING_STATE, type NodeState } from "./state.js";

export const SERVING = {
  name: "serving",

  initialState: () => INITIAL_SERVING_STATE,
  inputs: {
    "process-exited": noteSignalledFault,
    "address-removed": noteSignalledFault,
    "address-lost-carrier": noteSignalledFault,
  },
  prepare(context) {
    updatePeriods(context);
    reportPeriods(context);
  },
  deadline: ({ serving }) => serving.reportAt,
} as const satisfies Subsystem<NodeState>;
