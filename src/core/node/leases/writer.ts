/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter, untrackedWriter } from "../context/writer.js";
import type { LeasesDcSlice, LeasesSlice } from "./state.js";

export const setLeasesState = nodeWriter<"leases", LeasesSlice>("leases");
export const setLeasesDcState = dcWriter<"leases", LeasesDcSlice>("leases");
export const setLeasesStateUntracked = untrackedWriter<"leases", LeasesSlice>("leases");
