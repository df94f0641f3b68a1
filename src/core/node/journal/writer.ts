/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";

export const setJournalState = nodeWriter("journal");
export const setJournalDcState = dcWriter("journal");
