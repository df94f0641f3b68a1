/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { ConditionsDcSlice, ConditionsSlice } from "./state.js";

export const setConditionsState = nodeWriter<"conditions", ConditionsSlice>("conditions");
export const setConditionsDcState = dcWriter<"conditions", ConditionsDcSlice>("conditions");
