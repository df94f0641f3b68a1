import { join } from "node:path";
import type { ExecutorCallbacks, ExecutorPaths } from "../../../../src/daemon/executor/executor.js";

/** All below one directory, as nothing but a test has it. */
export function places(directory: string): ExecutorPaths {
  return {
    runDirectory: directory,
    stateDirectory: join(directory, "state"),
    socket: join(directory, "quorated.sock"),
  };
}

export const NO_NEWS: ExecutorCallbacks = {
  processGone: () => undefined,
  addressGone: () => undefined,
  handoverData: () => undefined,
  warn: () => undefined,
};
