/** Write access to the state of this subsystem. Only files in this folder may import it. */
import { dcWriter, nodeWriter } from "../context/writer.js";
import type { FilesDcSlice, FilesSlice } from "./state.js";

export const setFilesState = nodeWriter<"files", FilesSlice>("files");
export const setFilesDcState = dcWriter<"files", FilesDcSlice>("files");
