/**
 * Real-time scheduling for the main thread, so that busy services cannot delay heartbeats.
 *
 * A nice value would not do: it only counts within a session (sched(7), "The autogroup feature"). Reset-on-fork gives
 * all threads and processes that are created later the normal policy, so this must be called before any worker starts.
 */
import { execFileSync } from "node:child_process";
import { setFlagsFromString } from "node:v8";

/**
 * The main thread waits for V8's helper threads during garbage collection, so they are real-time too. They also run the
 * optimising compiler, so the main thread must be able to preempt them.
 */
export const HELPER_PRIORITY = "1";
const MAIN_PRIORITY = "2";

/** Returns a warning if the policy cannot be set, for example without root or CAP_SYS_NICE. */
export function goFirst(): string | undefined {
  // A parallel minor collection waits for its slowest helper, which on a busy machine costs more than it saves.
  setFlagsFromString("--no-parallel-scavenge");
  try {
    setPriority(HELPER_PRIORITY, "--all-tasks");
    setPriority(MAIN_PRIORITY);
    return undefined;
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    return `may be late when this machine is busy: ${stderr?.toString().trim() || message}`;
  }
}

function setPriority(priority: string, ...options: readonly string[]): void {
  const args = [...options, "--rr", "--reset-on-fork", "--pid", priority, String(process.pid)];
  execFileSync("chrt", args, { stdio: ["ignore", "ignore", "pipe"] });
}
