/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";
import type { ConfigDcSlice, ConfigSlice } from "./state.js";

export const setConfigState = nodeWriter<"config", ConfigSlice>("config");
export const setConfigDcState = dcWriter<"config", ConfigDcSlice>("config");
export const setSharedState = sharedWriter<"membershipConfig" | "nodeIds" | "timing">();
