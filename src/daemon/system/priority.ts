/**
 * Real-time scheduling for the main thread, so that busy services cannot delay heartbeats.
 *
 * A nice value would not do: it only counts within a session (sched(7), "The autogroup feature"). Reset-on-fork gives
 * all threads and processes that are created later the normal policy, so this must be called before any worker starts.
 */
import { execFileSync } from "node:child_process";
import { setFlagsFromString } from "node:v8";

/**
 * The real-time priority of the main thread and of V8's helper threads, which must be equal. During garbage collection
 * the main thread busy-waits for the helpers, so at a higher priority it would starve them on a single core.
 */
export const PRIORITY = "1";

/** Returns a warning if the policy cannot be set, for example without root or CAP_SYS_NICE. */
export function setRealtimePriority(): string | undefined {
  // A parallel minor collection waits for its slowest helper, which on a busy machine costs more than it saves.
  setFlagsFromString("--no-parallel-scavenge");
  try {
    const policy = ["--all-tasks", "--rr", "--reset-on-fork", "--pid", PRIORITY, String(process.pid)];
    execFileSync("chrt", policy, { stdio: ["ignore", "ignore", "pipe"] });
    return undefined;
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    return `cannot set real-time priority, so heartbeats may be delayed under load: ${stderr?.toString().trim() || message}`;
  }
}
