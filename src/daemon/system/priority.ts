/**
 * Real-time scheduling for the main process, so that busy services cannot delay heartbeats or lease renewals.
 *
 * A nice value alone would not do: it only counts within a session (sched(7), "The autogroup feature"). Only the threads that
 * exist now get the policy, so this must be called before any worker starts.
 */
import { access } from "node:fs";
import { errorSummary, unlessThrown } from "../../core/model/invariant.js";
import { lockProgramInMemory } from "../../linux/process.js";
import { ownThreads, raiseThreadPriority, setRealtimePolicy } from "../../linux/scheduling.js";

/**
 * The real-time priority of the main thread and of V8's helper threads, which must be equal. During garbage collection
 * the main thread busy-waits for the helpers, so at a higher priority it would starve them on a single core.
 */
const PRIORITY = 1;

/**
 * Applies where the real-time policy is refused or withdrawn, as in a cgroup without a real-time budget. It must be
 * below the executor's, or every agent's work would go before the lease renewals.
 */
const NICE = -15;

/** Three threads may wait for a kernel lock, and as many for a hung disk. Lease renewals must still find one. */
const POOL_THREADS = 8;

/** Returns a warning if the policy cannot be set, for example without root or CAP_SYS_NICE. */
export function setRealtimePriority(): string | undefined {
  startThreadPool();
  // Without the capability the next step fails too, and gives the warning.
  for (const thread of ownThreads()) unlessThrown(() => raiseThreadPriority(NICE, thread));
  try {
    setRealtimePolicy(PRIORITY);
    return undefined;
  } catch (error) {
    return `cannot set real-time priority, so heartbeats may be delayed under load: ${errorSummary(error)}`;
  }
}

/**
 * Locks the program in memory, and returns a warning on failure. A machine that is short of memory evicts program code,
 * and heartbeats would then wait for the disk.
 */
export function lockProgram(): string | undefined {
  try {
    lockProgramInMemory();
    return undefined;
  } catch (error) {
    return `cannot lock the program in memory, so heartbeats may be delayed if memory runs short: ${errorSummary(error)}`;
  }
}

/** Starts the thread pool now. libuv creates its threads, which make the netlink calls, when it gets its first job. */
function startThreadPool(): void {
  process.env.UV_THREADPOOL_SIZE = String(POOL_THREADS);
  access("/", () => undefined);
  delete process.env.UV_THREADPOOL_SIZE;
}
