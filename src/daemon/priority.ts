/**
 * What goes first on this machine: heartbeats, and whatever else keeps a node in its cluster, before the services that the node runs.
 * One that is silent because others had the processor is lost like any other.
 *
 * A real-time policy, as corosync has: to be nice or not counts among the processes of one session only, where the kernel groups them
 * (sched(7), "The autogroup feature"). Threads and processes that are made later go with the others, and the kernel keeps a twentieth of each
 * second for those.
 */
import { execFileSync } from "node:child_process";

/** The lowest: whatever has a real-time policy of its own is more urgent than a heartbeat. */
export const PRIORITY = "1";

/** All threads of this process. Returns why it goes with the others, as who has neither root nor CAP_SYS_NICE does. */
export function goFirst(): string | undefined {
  try {
    const policy = ["--all-tasks", "--rr", "--reset-on-fork", "--pid", PRIORITY, String(process.pid)];
    execFileSync("chrt", policy, { stdio: ["ignore", "ignore", "pipe"] });
    return undefined;
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    return `may be late when this machine is busy: ${stderr?.toString().trim() || message}`;
  }
}
