/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { ReplicationDcSlice, ReplicationSlice } from "./state.js";

export const setReplicationState = nodeWriter<ReplicationSlice>();
export const setReplicationDcState = dcWriter<ReplicationDcSlice>();
