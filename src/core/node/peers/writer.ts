/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { nodeWriter, untrackedWriter } from "../context/writer.js";
import type { PeersSlice } from "./state.js";

export const setPeersState = nodeWriter<PeersSlice>();
export const untrackedPeersState = untrackedWriter<PeersSlice>();
