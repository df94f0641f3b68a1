/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Journal } from "../journal/context.js";
import type { PeersSlice } from "./state.js";

export type NodeState = Journal & Slice<"peers", PeersSlice>;
export type StepContext = Context<NodeState>;
