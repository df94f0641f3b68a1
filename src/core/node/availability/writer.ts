/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter } from "../context/writer.js";
import type { AvailabilitySlice } from "./state.js";

export const setAvailabilityState = nodeWriter<"availability", AvailabilitySlice>("availability");
