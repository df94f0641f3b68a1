/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, untrackedWriter } from "../context/writer.js";

export const setLeasesState = nodeWriter("leases");
export const setLeasesDcState = dcWriter("leases");
export const setLeasesStateUntracked = untrackedWriter("leases");
