/** Watches addresses and gateways in `two-node-mode=availability`. See docs/internals/two-node-availability.md. */

import type { Subsystem } from "../context/subsystem.js";
import { handleProbeResult, twoNodeDeadline, updateTwoNode } from "./addresses.js";
import { renewalDeadline, renewLifetimes } from "./lifetimes.js";
import { INITIAL_AVAILABILITY_STATE, type NodeState } from "./state.js";

export const AVAILABILITY = {
  name: "availability",
  initialState: () => INITIAL_AVAILABILITY_STATE,
  inputs: { "network-probed": handleProbeResult },
  // Before the shutdown subsystem, so that an announced restart extends the lifetimes before the daemon exits.
  reconcile: renewLifetimes,
  finish: updateTwoNode,
  polls: ({ availability }) => availability.twoNode !== undefined || Object.keys(availability.lifetimes).length > 0,
  deadline: (state, now) => Math.min(twoNodeDeadline(state), renewalDeadline(state, now)),
} as const satisfies Subsystem<NodeState>;
