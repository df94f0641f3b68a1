/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";
import type { ReplicationDcSlice, ReplicationSlice } from "./state.js";

export const setReplicationState = nodeWriter<"replication", ReplicationSlice>("replication");
export const setReplicationDcState = dcWriter<"replication", ReplicationDcSlice>("replication");
export const setSharedState = sharedWriter<"status" | "revisions">();
