/** Reads the scheduler inputs that the local daemon saved while it was the DC. */

import { readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { ScheduleInput } from "../core/scheduler/input.js";
import { SCHEDULER_INPUT_DIRECTORY } from "../wire/frames.js";
import { socketPath } from "./cluster-client.js";

/**
 * Returns the last input saved between `since` and `until` inclusive (milliseconds since 1970, by the DC's clock), or
 * undefined if there is none. Rejects with the file system's error if the files are not readable, and with an Error
 * without a `code` if the file is damaged.
 */
export async function readSavedSchedulerInput(since: number, until: number): Promise<ScheduleInput | undefined> {
  const directory = join(dirname(socketPath()), SCHEDULER_INPUT_DIRECTORY);
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const times = names.map((name) => Number.parseInt(name, 10)).filter((time) => since <= time && time <= until);
  if (times.length === 0) return undefined;
  const path = join(directory, `${Math.max(...times)}.json`);
  const json = await readFile(path, "utf8");
  const { parseSchedulerInput } = await import("./saved-json.js");
  try {
    return parseSchedulerInput(json);
  } catch (error) {
    throw new Error(`${path} is damaged (${(error as Error).message})`);
  }
}
