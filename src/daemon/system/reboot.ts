/**
 * Runs the `reboot` command from quorate.yaml in the background, detached so that it outlives the daemon. A failure is
 * only logged, because the node is already stopping its resources.
 */

import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { trySpawn } from "../../agents/try-spawn.js";
import type { Logger } from "../log.js";

export function rebootMachine(command: string, logger: Logger): void {
  logger.error({ command }, "rebooting this machine");
  const logFailure = (reason: string) => logger.error({ command }, `cannot reboot this machine: ${reason}`);
  const shell = trySpawn(() => spawn("/bin/sh", ["-c", command], { detached: true, stdio: "ignore", cwd: "/" }));
  if (shell instanceof Error) {
    logFailure(shell.message);
    return;
  }
  shell.once("error", (error) => logFailure(error.message));
  shell.once("exit", (code, signal) => {
    if (code !== 0) logFailure(`the reboot command in quorate.yaml failed with ${signal ?? `exit code ${code}`}`);
  });
}

/**
 * Resets the kernel as a watchdog would, without syncing. The trigger works whatever `kernel.sysrq` says
 * (Documentation/admin-guide/sysrq.rst).
 */
export function resetMachine(logger: Logger): void {
  // The last heartbeat leaves in this turn of the event loop.
  setImmediate(() => {
    try {
      writeFileSync("/proc/sysrq-trigger", "b");
    } catch (error) {
      logger.error(`cannot reset this machine: ${(error as Error).message}`);
    }
  });
}
