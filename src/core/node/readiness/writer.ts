/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { ReadinessDcSlice, ReadinessSlice } from "./state.js";

export const setReadinessState = nodeWriter<"readiness", ReadinessSlice>("readiness");
export const setReadinessDcState = dcWriter<"readiness", ReadinessDcSlice>("readiness");
