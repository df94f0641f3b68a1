/** What a transition was decided on, as the daemon of this node has kept it if it was the DC then (daemon/scheduler/scheduler-input-archive.ts). */
import { readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { TableFacts } from "../core/scheduler/table-input.js";
import { DECISIONS_DIRECTORY } from "../wire/frames.js";
import { socketPath } from "./cluster-client.js";

/**
 * The last question that was asked in that time (wall clock of the DC, both included); undefined when none was kept. Rejects with the error of the
 * file system where there are such files and they may not be read.
 */
export async function decidedOn(since: number, until: number): Promise<TableFacts | undefined> {
  const directory = join(dirname(socketPath()), DECISIONS_DIRECTORY);
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const times = names.map((name) => Number.parseInt(name, 10)).filter((time) => since <= time && time <= until);
  if (times.length === 0) return undefined;
  return JSON.parse(await readFile(join(directory, `${Math.max(...times)}.json`), "utf8")) as TableFacts;
}
