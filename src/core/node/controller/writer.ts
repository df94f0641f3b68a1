/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter } from "../context/writer.js";
import type { ControllerDcSlice } from "./state.js";

export const setControllerState = dcWriter<"controller", ControllerDcSlice>("controller");
