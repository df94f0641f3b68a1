/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter } from "../context/writer.js";
import type { ShutdownDcSlice, ShutdownSlice } from "./state.js";

export const setShutdownState = nodeWriter<"shutdown", ShutdownSlice>("shutdown");
export const setShutdownDcState = dcWriter<"shutdown", ShutdownDcSlice>("shutdown");
export const setSharedState = sharedWriter<"stopping">();
