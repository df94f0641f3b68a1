/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */

import type { NodeState as Config } from "../config/context.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Readiness } from "../readiness/context.js";
import type { FilesDcSlice, FilesSlice } from "./state.js";

export type NodeState = Config & Readiness & Slice<"files", FilesSlice> & DcSlice<"files", FilesDcSlice>;
export type StepContext = Context<NodeState>;
