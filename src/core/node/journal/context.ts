/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, SharedState, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { JournalDcSlice, JournalSlice } from "./state.js";

export type NodeState = SharedState & Slice<"journal", JournalSlice> & DcSlice<"journal", JournalDcSlice>;
export type StepContext = Context<NodeState>;
