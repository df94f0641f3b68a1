import { join } from "node:path";
import type { ExecutorCallbacks, ExecutorPaths } from "../../../../src/daemon/executor/executor.js";

/** Puts all of the executor's paths under one directory. */
export function testPaths(directory: string): ExecutorPaths {
  return {
    runDirectory: directory,
    stateDirectory: join(directory, "state"),
    socket: join(directory, "quorated.sock"),
  };
}

export const NO_CALLBACKS: ExecutorCallbacks = {
  processGone: () => undefined,
  addressGone: () => undefined,
  handoverData: () => undefined,
  warn: () => undefined,
};
