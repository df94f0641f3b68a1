/** Write access to the state of this subsystem. Only files in this folder may import it. */

import { dcWriter, sharedDcWriter, sharedWriter } from "../context/writer.js";

export const setJoinDcState = dcWriter("join");
export const setSharedState = sharedWriter<"dc">();
export const setSharedDcState = sharedDcWriter<"phase" | "reports">();
