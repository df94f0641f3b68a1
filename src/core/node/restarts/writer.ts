/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter } from "../context/writer.js";
import type { RestartsSlice } from "./state.js";

export const setRestartsState = nodeWriter<"restarts", RestartsSlice>("restarts");
