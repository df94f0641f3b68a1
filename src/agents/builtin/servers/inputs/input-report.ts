/** Describes a server's inputs for the commands that manage them. */
import { realpath } from "node:fs/promises";
import { type Account, canRead } from "../../../../core/cib/files/access.js";
import type { ProxyInput, ProxyInputs } from "../../../../core/protocol/file-tasks.js";
import { readPathAccess } from "../../../file-access.js";
import { findExposure } from "../../../path-audit.js";
import { readProcessFile, type ServerProcess } from "../../processes.js";
import { seesFiles } from "../configuration.js";
import { listWorkers } from "../control.js";
import { onDisk, SourceReader, tryOnDisk } from "../files.js";
import type { Server } from "../server.js";
import { listInputs } from "./inputs.js";

/** The report travels in one message. */
const MAX_PATH_CHARACTERS = 256 * 1024;

/** Returns the files that the server reads. The list is empty and incomplete if its unit sees other files than the agent. */
export async function reportInputs(server: Server, main: ServerProcess | undefined): Promise<ProxyInputs> {
  const { call } = server;
  const isRunning = main !== undefined;
  if (!seesFiles(server, isRunning)) return { files: [], isComplete: false, isRunning };
  const reader = new SourceReader(call);
  const inputs = await listInputs(server, reader);
  const files: ProxyInput[] = [];
  const workers = main && inputs.files.some(({ isReadPerRequest }) => isReadPerRequest) && findWorkerAccount(main);
  let characters = 0;
  for (const { path, type, isReadPerRequest } of inputs.files) {
    const realPath = await onDisk(call, () => realpath(path).catch(() => path));
    characters += path.length + realPath.length;
    if (characters > MAX_PATH_CHARACTERS) break;
    const access = workers && isReadPerRequest && (await tryOnDisk(call, () => readPathAccess(path)));
    if (access) files.push({ path, realPath, type, perRequest: canRead(workers, access) ? "readable" : "unreadable" });
    else files.push({ path, realPath, type });
  }
  const isComplete = inputs.isComplete && files.length === inputs.files.length;
  const report = { files, isComplete, isRunning, ...(workers && { workers }) };
  for (const path of reader.exposedPath ? reader.filesRead() : [])
    if (await onDisk(call, () => findExposure(path))) return { ...report, exposedPath: path };
  return report;
}

/** Returns the account of the newest worker that has given up root, if any. */
function findWorkerAccount(main: ServerProcess): Account | undefined {
  const accounts = listWorkers(main).map(({ pid }): Account => {
    const status = readProcessFile(pid, "status");
    const idsOf = (field: string) => new RegExp(`\\n${field}:(.*)`).exec(status)?.[1]?.match(/\d+/g)?.map(Number) ?? [];
    return { uid: idsOf("Uid").at(-1) ?? 0, gids: [...idsOf("Gid").slice(-1), ...idsOf("Groups")] };
  });
  return accounts.findLast(({ uid }) => uid !== 0);
}
