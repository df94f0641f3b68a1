/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";

export const setReplicationState = nodeWriter("replication");
export const setReplicationDcState = dcWriter("replication");
export const setSharedState = sharedWriter<"status" | "revisions">();
