/** Write access to the state of the step loop and of shutdown. No subsystem may import it. */

import type { LoopSlice } from "./context/state.js";
import { dcWriter, nodeWriter, untrackedWriter } from "./context/writer.js";
import type { ShutdownDcSlice, ShutdownSlice } from "./shutdown-state.js";

export const untrackedLoopState = untrackedWriter<LoopSlice>();
export const setShutdownState = nodeWriter<ShutdownSlice>();
export const setShutdownDcState = dcWriter<ShutdownDcSlice>();
