/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Executor } from "../executor/context.js";
import type { LeasesDcSlice, LeasesSlice } from "./state.js";

export type NodeState = Executor & Slice<"leases", LeasesSlice> & DcSlice<"leases", LeasesDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
