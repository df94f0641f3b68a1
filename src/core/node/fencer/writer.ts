/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";

export const setFencerState = nodeWriter("fencer");
export const setFencerDcState = dcWriter("fencer");
export const setSharedState = sharedWriter<"fenced">();
