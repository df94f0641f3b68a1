/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter } from "../context/writer.js";
import type { StandbysDcSlice } from "./state.js";

export const setStandbysState = dcWriter<"standbys", StandbysDcSlice>("standbys");
