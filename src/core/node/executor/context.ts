/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Quorum } from "../quorum/context.js";
import type { ExecutorSlice } from "./state.js";

export type NodeState = Quorum & Slice<"executor", ExecutorSlice>;
export type StepContext = Context<NodeState>;
