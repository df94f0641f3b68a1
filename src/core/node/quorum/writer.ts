/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, untrackedWriter } from "../context/writer.js";
import type { QuorumDcSlice, QuorumSlice } from "./state.js";

export const setQuorumState = nodeWriter<QuorumSlice>();
export const setQuorumDcState = dcWriter<QuorumDcSlice>();
export const untrackedQuorumState = untrackedWriter<QuorumSlice>();
