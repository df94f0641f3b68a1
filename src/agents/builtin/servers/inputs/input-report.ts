/** Describes a server's inputs for the commands that manage them. */
import { realpath } from "node:fs/promises";
import type { ProxyInput, ProxyInputs } from "../../../../core/protocol/file-tasks.js";
import { findExposure } from "../../../path-audit.js";
import { seesFiles } from "../configuration.js";
import { onDisk, SourceReader } from "../files.js";
import type { Server } from "../server.js";
import { listInputs } from "./inputs.js";

/** The report travels in one message. */
const MAX_PATH_CHARACTERS = 256 * 1024;

/** Returns the files that the server reads. The list is empty and incomplete if its unit sees other files than the agent. */
export async function reportInputs(server: Server, isRunning: boolean): Promise<ProxyInputs> {
  const { call } = server;
  if (!seesFiles(server, isRunning)) return { files: [], isComplete: false, isRunning };
  const reader = new SourceReader(call);
  const inputs = await listInputs(server, reader);
  const files: ProxyInput[] = [];
  let characters = 0;
  for (const { path, type } of inputs.files) {
    const realPath = await onDisk(call, () => realpath(path).catch(() => path));
    characters += path.length + realPath.length;
    if (characters > MAX_PATH_CHARACTERS) break;
    files.push({ path, realPath, type });
  }
  const report = { files, isComplete: inputs.isComplete && files.length === inputs.files.length, isRunning };
  for (const path of reader.exposedPath ? reader.filesRead() : [])
    if (await onDisk(call, () => findExposure(path))) return { ...report, exposedPath: path };
  return report;
}
