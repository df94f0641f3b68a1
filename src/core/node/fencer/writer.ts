/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { FencerDcSlice, FencerSlice } from "./state.js";

export const setFencerState = nodeWriter<FencerSlice>();
export const setFencerDcState = dcWriter<FencerDcSlice>();
