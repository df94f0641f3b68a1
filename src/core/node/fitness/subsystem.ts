/**
 * Judges whether this node can serve, for decisions that are made without its peers. See
 * docs/internals/service-health.md.
 */

import type { Subsystem } from "../context/subsystem.js";
import { updateReport } from "./report.js";
import { updateCatalog } from "./services.js";
import { INITIAL_FITNESS_STATE, type NodeState } from "./state.js";

export const FITNESS = {
  name: "fitness",
  initialState: () => INITIAL_FITNESS_STATE,
  prepare(context) {
    updateCatalog(context);
    updateReport(context);
  },
  deadline: ({ fitness }) => fitness.settlesAt ?? Infinity,
} as const satisfies Subsystem<NodeState>;
