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
  for (const thread of readdirSync("/proc/self/task"))
    setScheduler(Number(thread), SCHED_RR | SCHED_RESET_ON_FORK, Int32Array.of(priority));
}

/**
 * Lowers the nice value of the calling thread to `nice`, if it has the default. Threads and processes that it creates
 * get the default. Throws without CAP_SYS_NICE.
 */
export function raiseThreadPriority(nice: number): void {
  if (getPriority() !== 0) return;
  setScheduler(0, SCHED_OTHER | SCHED_RESET_ON_FORK, Int32Array.of(0));
  setPriority(nice);
}
