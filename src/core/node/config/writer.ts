/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { ConfigDcSlice, ConfigSlice } from "./state.js";

export const setConfigState = nodeWriter<ConfigSlice>();
export const setConfigDcState = dcWriter<ConfigDcSlice>();
