/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */

import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Leases } from "../leases/context.js";
import type { ServingSlice } from "./state.js";

export type NodeState = Leases & Slice<"serving", ServingSlice>;
export type StepContext = Context<NodeState>;
