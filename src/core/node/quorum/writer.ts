/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { QuorumDcSlice, QuorumSlice } from "./state.js";

export const setQuorumState = nodeWriter<"quorum", QuorumSlice>("quorum");
export const setQuorumDcState = dcWriter<"quorum", QuorumDcSlice>("quorum");
