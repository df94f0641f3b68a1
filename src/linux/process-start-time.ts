/** The start time and the state of a process. Reads synchronously, which for /proc is faster than the thread pool. */
import { readdirSync, readFileSync } from "node:fs";

/**
 * Returns clock ticks since boot, as text, or undefined if the process does not exist or is a zombie. Pids are reused,
 * but a pid and its start time identify one process.
 */
export function processStartTime(pid: number): string | undefined {
  const [state, ...rest] = readStat(pid);
  return state === "Z" || state === "X" ? undefined : rest[18];
}

/**
 * Returns the state of the main thread: R (running), S (asleep), D (waiting for a disk), T or t (stopped), and so on. A
 * sleeping one counts as running while another thread or a child is busy, because it may be waiting for that.
 */
export function processState(pid: number): string {
  const [state = "X"] = readStat(pid);
  return state === "S" && threadsAndChildren(pid).some((id) => /[RD]/.test(readStat(id)[0] ?? "")) ? "R" : state;
}

function threadsAndChildren(pid: number): readonly number[] {
  const ids: string[] = [];
  try {
    ids.push(...readdirSync(`/proc/${pid}/task`));
    ids.push(...(readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").match(/\d+/g) ?? []));
  } catch {
    // The process has exited, or the kernel does not list children.
  }
  return ids.map(Number);
}

/** Returns the fields of /proc/PID/stat (proc(5)) from the third on, or none if the process does not exist. */
function readStat(pid: number): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // The second field is the program's name in parentheses, and may contain any character.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  } catch {
    return [];
  }
}
