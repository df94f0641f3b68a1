/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, SharedState, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { ReplicationDcSlice, ReplicationSlice } from "./state.js";

export type NodeState = SharedState &
  Slice<"replication", ReplicationSlice> &
  DcSlice<"replication", ReplicationDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];
