/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Leases } from "../leases/context.js";
import type { FencerDcSlice, FencerSlice } from "./state.js";

export type NodeState = Leases & Slice<"fencer", FencerSlice> & DcSlice<"fencer", FencerDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
