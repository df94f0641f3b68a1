/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, sharedWriter, untrackedWriter } from "../context/writer.js";
import type { FencerDcSlice, FencerSlice } from "./state.js";

export const setFencerState = nodeWriter<"fencer", FencerSlice>("fencer");
export const setFencerStateUntracked = untrackedWriter<"fencer", FencerSlice>("fencer");
export const setFencerDcState = dcWriter<"fencer", FencerDcSlice>("fencer");
export const setSharedState = sharedWriter<"fenced">();
