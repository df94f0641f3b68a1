/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */

import type { NodeState as Availability } from "../availability/context.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Controller } from "../controller/context.js";
import type { ReadinessDcSlice, ReadinessSlice } from "./state.js";

export type NodeState = Availability &
  Controller &
  Slice<"readiness", ReadinessSlice> &
  DcSlice<"readiness", ReadinessDcSlice>;
export type StepContext = Context<NodeState>;
