/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";

export const setQuorumState = nodeWriter("quorum");
export const setQuorumDcState = dcWriter("quorum");
