/**
 * Lets labs that run at the same time take turns, so that one does not boot machines while another measures a failover.
 * The lock is an flock(1) on a shared file, so a lab that dies releases it.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";

export type TakeTurn = <T>(work: () => Promise<T>) => Promise<T>;

export function turnsOn(lockFile: string): TakeTurn {
  return async (work) => {
    const holder = spawn("flock", [lockFile, "sh", "-c", "echo; read -r _"], { stdio: ["pipe", "pipe", "inherit"] });
    await once(holder.stdout, "data");
    try {
      return await work();
    } finally {
      holder.stdin.end();
    }
  };
}
