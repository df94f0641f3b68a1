/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Peers } from "../peers/context.js";
import type { EtcdSlice } from "./state.js";

export type NodeState = Peers & Slice<"etcd", EtcdSlice>;
export type StepContext = Context<NodeState>;
