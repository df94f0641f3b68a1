/** Watches addresses and gateways in `two-node-mode=availability`. See docs/internals/two-node-availability.md. */

import type { Subsystem } from "../context/subsystem.js";
import { handleProbeResult, twoNodeDeadline, updateTwoNode } from "./addresses.js";
import type { NodeState } from "./context.js";
import { INITIAL_AVAILABILITY_STATE } from "./state.js";

export const AVAILABILITY = {
  name: "availability",
  initialState: () => INITIAL_AVAILABILITY_STATE,
  inputs: { "network-probed": handleProbeResult },
  finish: updateTwoNode,
  deadline: twoNodeDeadline,
} as const satisfies Subsystem<NodeState>;
