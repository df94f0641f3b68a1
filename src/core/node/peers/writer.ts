/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter, sharedWriter, untrackedSharedWriter, untrackedWriter } from "../context/writer.js";
import type { PeersSlice, ProgressState, StepContext } from "./state.js";

export const setPeersState = nodeWriter<"peers", PeersSlice>("peers");
export const setPeersStateUntracked = untrackedWriter<"peers", PeersSlice>("peers");
export const setSharedState = sharedWriter<"membership">();
export const untrackedSharedState = untrackedSharedWriter<"membership">();

/** Updates the progress state without setting `hasChanged`, so that most heartbeats stay on the fast path. */
export function updateProgress(context: StepContext, changes: Partial<ProgressState>): void {
  setPeersStateUntracked(context, { progress: { ...context.state.peers.progress, ...changes } });
}
