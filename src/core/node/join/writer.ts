/** Write access to the state of this subsystem. Only files in this folder may import it. */

import { dcWriter, sharedDcWriter } from "../context/writer.js";
import type { JoinDcSlice } from "./state.js";

export const setJoinDcState = dcWriter<"join", JoinDcSlice>("join");
export const setSharedDcState = sharedDcWriter<"phase" | "reports">();
