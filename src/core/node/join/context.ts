/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { NodeState as Availability } from "../availability/context.js";
import type { DcSlice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Tickets } from "../tickets/context.js";
import type { JoinDcSlice } from "./state.js";

export type NodeState = Tickets & Availability & DcSlice<"join", JoinDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
