/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter } from "../context/writer.js";
import type { ProberSlice } from "./state.js";

export const setProberState = nodeWriter<"prober", ProberSlice>("prober");
