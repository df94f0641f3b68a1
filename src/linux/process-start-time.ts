/**
 * The start time of a process. Pids are reused, but a pid and its start time identify one process.
 *
 * Returns clock ticks since boot, as text (field 22 of /proc/PID/stat, proc(5)), or undefined if the process does not
 * exist or is a zombie. Reads synchronously, which for /proc is faster than using the thread pool.
 */
import { readFileSync } from "node:fs";

export function processStartTime(pid: number): string | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  } catch {
    return undefined;
  }
  // The second field is the program's name in parentheses, and may contain any character.
  const [state, ...rest] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return state === "Z" || state === "X" ? undefined : rest[18];
}
