/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter } from "../context/writer.js";
import type { ServingSlice } from "./state.js";

export const setServingState = nodeWriter<"serving", ServingSlice>("serving");
