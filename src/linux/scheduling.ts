/** Scheduling policies (sched(7)). */
import { readdirSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { systemCall } from "./libc.js";

const SCHED_OTHER = 0;
const SCHED_RR = 2;
const SCHED_RESET_ON_FORK = 0x40000000;

const setScheduler = systemCall<[thread: number, policy: number, priority: Int32Array]>(
  "int sched_setscheduler(int, int, const void *)",
);

/**
 * Gives every existing thread of this process the round-robin real-time policy. Threads and processes that are created
 * later get the normal policy. Throws EPERM without CAP_SYS_NICE, or in a control group without real-time bandwidth.
 */
export function setRealtimePolicy(priority: number): void {
  for (const thread of ownThreads()) setScheduler(thread, SCHED_RR | SCHED_RESET_ON_FORK, Int32Array.of(priority));
}

/**
 * Lowers the nice value of a thread to `nice`, if it has the default. `thread` is an id, or 0 for the caller. Threads
 * and processes that it creates get the default. Throws without CAP_SYS_NICE.
 */
export function raiseThreadPriority(nice: number, thread = 0): void {
  if (getPriority(thread) !== 0) return;
  setScheduler(thread, SCHED_OTHER | SCHED_RESET_ON_FORK, Int32Array.of(0));
  setPriority(thread, nice);
}

/** Returns the ids of this process's threads. */
export function ownThreads(): number[] {
  return readdirSync("/proc/self/task").map(Number);
}
