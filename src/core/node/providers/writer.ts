/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter } from "../context/writer.js";
import type { ProvidersSlice } from "./state.js";

export const setProvidersState = nodeWriter<"providers", ProvidersSlice>("providers");
