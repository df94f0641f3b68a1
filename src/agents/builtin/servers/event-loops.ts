/**
 * Tells a server that hangs from one that has reached a connection limit. Neither answers a request, but any client can
 * cause the second, and a restart would not cure it. Only the kernel's view of the workers shows the difference (proc(5)).
 */
import type { Millis } from "../../../core/model/duration.js";
import { waitUntil } from "../agent.js";
import { readProcess, readProcessFile } from "../processes.js";
import type { Inspection } from "./server.js";

/** Long enough to see an idle thread that wakes once per second. */
const OBSERVATION_MS: Millis = 1200;
/** The kernel functions in which epoll_wait(2) sleeps. Which one shows depends on the build. */
const EPOLL_WAIT = /ep_poll|epoll_p?wait/;

/**
 * Resolves with whether every event loop of the server is seen to wait for events, or to go to sleep again. A thread that
 * is suspended, blocked or spinning does neither. False for a server without event loops.
 */
export async function areEventLoopsRunning(inspection: Inspection): Promise<boolean> {
  const threads = inspection.kind.listEventLoops?.(inspection) ?? [];
  if (threads.length === 0 || threads.some((thread) => readProcess(thread)?.isSuspended)) return false;
  let unconfirmed = threads.map((thread) => ({ thread, sleeps: countSleeps(thread) }));
  return waitUntil(inspection.call, OBSERVATION_MS, () => {
    unconfirmed = unconfirmed.filter(({ thread, sleeps }) => !waitsForEvents(thread) && countSleeps(thread) <= sleeps);
    return unconfirmed.length === 0;
  });
}

/** Returns whether the thread sleeps in epoll_wait(2). For another user's thread, seeing that needs CAP_SYS_PTRACE. */
function waitsForEvents(thread: number): boolean {
  return EPOLL_WAIT.test(readProcessFile(thread, "wchan"));
}

/** Returns how often the thread has gone to sleep, or 0 if it is gone. */
function countSleeps(thread: number): number {
  return Number(/\nvoluntary_ctxt_switches:\t(\d+)/.exec(readProcessFile(thread, "status"))?.[1] ?? 0);
}
