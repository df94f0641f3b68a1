/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { JournalDcSlice, JournalSlice } from "./state.js";

export const setJournalState = nodeWriter<"journal", JournalSlice>("journal");
export const setJournalDcState = dcWriter<"journal", JournalDcSlice>("journal");
