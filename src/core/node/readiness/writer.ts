/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";

export const setReadinessState = nodeWriter("readiness");
export const setReadinessDcState = dcWriter("readiness");
