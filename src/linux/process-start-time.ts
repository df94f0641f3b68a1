/** The start time and the state of a process. Reads synchronously, which for /proc is faster than the thread pool. */
import { readFileSync } from "node:fs";

/**
 * Returns clock ticks since boot, as text, or undefined if the process does not exist or is a zombie. Pids are reused,
 * but a pid and its start time identify one process.
 */
export function processStartTime(pid: number): string | undefined {
  const [state, ...rest] = readStat(pid);
  return state === "Z" || state === "X" ? undefined : rest[18];
}

/** The state of the main thread: R (running), S (asleep), D (waiting for a disk), T or t (stopped), and so on. */
export function processState(pid: number): string {
  return readStat(pid)[0] ?? "X";
}

/** The fields of /proc/PID/stat (proc(5)) from the third on. Empty if the process does not exist. */
function readStat(pid: number): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // The second field is the program's name in parentheses, and may contain any character.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  } catch {
    return [];
  }
}
