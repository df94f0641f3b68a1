/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";

export const setConfigState = nodeWriter("config");
export const setConfigDcState = dcWriter("config");
export const setSharedState = sharedWriter<"membershipConfig" | "nodeIds" | "timing">();
