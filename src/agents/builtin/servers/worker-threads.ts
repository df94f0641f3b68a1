/**
 * Tells a server that hangs from one that has reached a connection limit. Neither answers a request, but any client can
 * cause the second, and a restart would not cure it. Only the kernel's view of the workers shows the difference (proc(5)).
 */
import type { Millis } from "../../../core/model/duration.js";
import { waitUntil } from "../agent.js";
import { listThreads, readProcess, readProcessFile } from "../processes.js";
import type { Inspection, ThreadGroup } from "./server.js";

/** Long enough to see an idle thread that wakes once per second. */
const OBSERVATION_MS: Millis = 1200;
/** The kernel functions in which epoll_wait(2) sleeps. Which one shows depends on the build. */
const EPOLL_WAIT = /ep_poll|epoll_p?wait/;
/** The kernel functions in which epoll_wait(2) or poll(2) sleeps. */
const ANY_POLL = /poll/;
const POLL_OR_FUTEX = /poll|futex/;
/** The wait channel of a thread that is running, or that belongs to another user if the reader lacks CAP_SYS_PTRACE. */
const NO_CHANNEL = "0";

/** Returns the group for threads that each serve their own connections, so that all of them must work. */
export function eventLoops(threads: readonly number[]): ThreadGroup {
  return { threads, needed: threads.length, waitsIn: EPOLL_WAIT };
}

/**
 * Returns the group for a process whose threads each serve one request at a time, and wait for its peer with poll(2).
 * If the process has several threads, one only supervises, one only accepts connections, and idle workers wait on a futex.
 * Two workers must then be seen to work: Apache's event module can keep one idle, and never give it a connection.
 */
export function threadPool(pid: number): ThreadGroup {
  const threads = listThreads(pid);
  if (threads.length <= 1) return { threads, needed: 1, waitsIn: ANY_POLL };
  const workers = threads.length - 2;
  // The thread that accepts connections always looks as if it works.
  return { threads, needed: 1 + (workers > 1 ? 2 : 1), waitsIn: POLL_OR_FUTEX };
}

/**
 * Resolves with whether no thread of the server is suspended, and some group has enough threads that are seen to wait for
 * work, or to go to sleep again. A thread that is blocked or spinning does neither. False if the threads are unknown.
 */
export async function areWorkersRunning(inspection: Inspection): Promise<boolean> {
  const groups = (inspection.kind.listThreadGroups?.(inspection) ?? []).filter(({ threads }) => threads.length > 0);
  const all = groups.flatMap(({ threads }) => threads);
  if (all.length === 0 || all.some((thread) => readProcess(thread)?.isSuspended)) return false;
  // The threads that have not been seen to work yet, with their first counts.
  const unconfirmed = new Map(all.map((thread) => [thread, countSleeps(thread)]));
  const isWorking = (thread: number, waitsIn: RegExp) => {
    const sleeps = unconfirmed.get(thread);
    if (sleeps !== undefined && (mayWaitIn(thread, waitsIn) || countSleeps(thread) > sleeps))
      unconfirmed.delete(thread);
    return !unconfirmed.has(thread);
  };
  return waitUntil(inspection.call, OBSERVATION_MS, () =>
    groups.some(({ threads, needed, waitsIn }) => threads.filter((each) => isWorking(each, waitsIn)).length >= needed),
  );
}

/** Returns whether the thread seems to be idle in its event loop. */
export function mayWaitForEvents(thread: number): boolean {
  return mayWaitIn(thread, EPOLL_WAIT);
}

/** Returns whether the thread sleeps in one of these kernel functions, or sleeps interruptibly in one that is hidden. */
function mayWaitIn(thread: number, functions: RegExp): boolean {
  const channel = readProcessFile(thread, "wchan");
  return channel === NO_CHANNEL ? readProcessFile(thread, "status").includes("\nState:\tS") : functions.test(channel);
}

/** Returns how often the thread has gone to sleep, or 0 if it is gone. */
function countSleeps(thread: number): number {
  return Number(/\nvoluntary_ctxt_switches:\t(\d+)/.exec(readProcessFile(thread, "status"))?.[1] ?? 0);
}
