/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Controller } from "../controller/context.js";
import type { TicketsSlice } from "./state.js";

export type NodeState = Controller & Slice<"tickets", TicketsSlice>;
export type StepContext = Context<NodeState>;
