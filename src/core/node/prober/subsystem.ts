/**
 * The address probe: another node tries the ports of each service that this node holds. See docs/internals/service-health.md.
 *
 * Never: a result by itself moves, stops or starts anything.
 */

import type { Subsystem } from "../context/subsystem.js";
import { updateHeldServices } from "./held-services.js";
import { handleAttempts, handleInspections, startDueRounds, tryPorts } from "./rounds.js";
import { INITIAL_PROBER_STATE, type NodeState } from "./state.js";

export const PROBER = {
  name: "prober",

  initialState: () => INITIAL_PROBER_STATE,
  inputs: {
    "services-inspected": (context, { round, inspections }) => handleInspections(context, round, inspections),
    "ports-tried": (context, { origin: { holder, view, round }, attempts }) =>
      context.send([holder], { kind: "ports-tried", view, round, attempts }),
  },
  messages: {
    "try-ports": (context, message, from) => tryPorts(context, from.node, message),
    "ports-tried": (context, message, from) => handleAttempts(context, from.node, message),
  },
  reconcile(context) {
    updateHeldServices(context);
    startDueRounds(context);
  },
  deadline: ({ prober }) => Math.min(...prober.held.map(({ due }) => due)),
} as const satisfies Subsystem<NodeState>;
