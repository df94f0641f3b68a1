/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Tickets } from "../tickets/context.js";
import type { ConfigDcSlice, ConfigSlice } from "./state.js";

export type NodeState = Tickets & Slice<"config", ConfigSlice> & DcSlice<"config", ConfigDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
