/** Write access to the state of the step loop and of shutdown. No subsystem may import it. */

import { dcWriter, nodeWriter, sharedWriter, untrackedSharedWriter } from "./context/writer.js";

export const untrackedLoopState = untrackedSharedWriter<"settled" | "wakeAt" | "steppedAt">();
export const setShutdownState = nodeWriter("shutdown");
export const setShutdownDcState = dcWriter("shutdown");
export const setSharedState = sharedWriter<"stopping">();
