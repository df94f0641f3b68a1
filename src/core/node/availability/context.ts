/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Fencer } from "../fencer/context.js";
import type { AvailabilitySlice } from "./state.js";

export type NodeState = Fencer & Slice<"availability", AvailabilitySlice>;
export type StepContext = Context<NodeState>;
