/** Scheduling policies (sched(7)). */
import { readdirSync } from "node:fs";
import { systemCall } from "./libc.js";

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
