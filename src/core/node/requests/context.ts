/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Files } from "../files/context.js";
import type { RequestsDcSlice, RequestsSlice } from "./state.js";

export type NodeState = Files & Slice<"requests", RequestsSlice> & DcSlice<"requests", RequestsDcSlice>;
export type StepContext = Context<NodeState>;
