/** Reads the scheduler inputs that the local daemon saved while it was the DC. */

import { readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { ScheduleInput } from "../core/resources/scheduler/input.js";
import { SCHEDULER_INPUT_DIRECTORY } from "../wire/frames.js";
import { socketPath } from "./cluster-client.js";

/**
 * Returns the input that a transition's journal entry names, or undefined if this node does not have it. Rejects with
 * the file system's error if the file is not readable, and with an Error without a `code` if it is damaged.
 */
export async function readSavedSchedulerInput(name: string): Promise<ScheduleInput | undefined> {
  const path = join(dirname(socketPath()), SCHEDULER_INPUT_DIRECTORY, `${basename(name)}.json`);
  const json = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  if (json === undefined) return undefined;
  const { parseSchedulerInput } = await import("./saved-json.js");
  try {
    return parseSchedulerInput(json);
  } catch (error) {
    throw new Error(`${path} is damaged (${(error as Error).message})`);
  }
}
