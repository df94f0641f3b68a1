/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Fencer } from "../fencer/context.js";
import type { ControllerDcSlice } from "./state.js";

export type NodeState = Fencer & DcSlice<"controller", ControllerDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
