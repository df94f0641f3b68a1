/** Write access to the state of this subsystem. Only files in this folder may import it. */

import type { NodeState } from "../context/state.js";
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { JoinDcSlice } from "./state.js";

export const setJoinState = nodeWriter<Pick<NodeState, "dc">>();
export const setJoinDcState = dcWriter<JoinDcSlice>();
