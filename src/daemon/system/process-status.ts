import { readFileSync } from "node:fs";

/** False once the process has exited, even if its parent has not collected it (proc_pid_status(5)). */
export function isRunning(pid: number): boolean {
  try {
    return /^State:\s*[^Z\s]/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false;
  }
}
