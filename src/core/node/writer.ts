/** Write access to the state of the step loop. No subsystem may import it. */

import { sharedWriter, untrackedSharedWriter } from "./context/writer.js";

export const untrackedLoopState = untrackedSharedWriter<"settled" | "rest" | "wakeAt" | "steppedAt">();
export const setSharedState = sharedWriter<"dc">();
