/** The state that this subsystem may read: its own, and that of the subsystems that it builds on. */
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Etcd } from "../etcd/context.js";
import type { LeasesSlice } from "../leases/state.js";
import type { NodeState as Replication } from "../replication/context.js";
import type { QuorumDcSlice, QuorumSlice } from "./state.js";

/** The one read of a later subsystem. Leases need quorum, and the witness must learn of this node's claim. */
type Leases = Slice<"leases", Pick<LeasesSlice, "holder" | "acks">>;

export type NodeState = Leases & Etcd & Replication & Slice<"quorum", QuorumSlice> & DcSlice<"quorum", QuorumDcSlice>;
export type StepContext = Context<NodeState>;
