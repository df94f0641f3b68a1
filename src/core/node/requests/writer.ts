/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { RequestsDcSlice, RequestsSlice } from "./state.js";

export const setRequestsState = nodeWriter<"requests", RequestsSlice>("requests");
export const setRequestsDcState = dcWriter<"requests", RequestsDcSlice>("requests");
