/**
 * Reports the death of a resource's processes immediately, instead of at the next monitor.
 *
 * Agents list pids in the watch file, and `onExit` is called once per resource. Only processes that were seen alive are
 * watched; otherwise an agent that keeps listing a dead pid would trigger monitors forever. A reused pid counts as an
 * exit.
 *
 * Exits are detected with pidfd_open(2) (Linux 5.3), or else by polling every 100 ms. A poll every 10 s also catches a
 * pid that was reused before its pidfd was opened.
 */
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import { processStartTime } from "../../linux/process-start-time.js";
import { watchProcess } from "./agent-launcher.js";

const SLOW_POLL_MS: Millis = 10_000;
const FAST_POLL_MS: Millis = 100;

interface WatchedProcess {
  readonly pid: number;
  readonly startTime: string;
  /** The kernel will report the exit, so fast polling is not needed. */
  hasPidfd: boolean;
  readonly stop: () => void;
}

export class ProcessWatch {
  private readonly watched = new Map<ResourceId, readonly WatchedProcess[]>();
  private timer: { readonly everyMs: Millis; readonly interval: NodeJS.Timeout } | undefined;

  constructor(private readonly onExit: (resource: ResourceId) => void) {}

  /** Replaces the watched processes of a resource. */
  watch(resource: ResourceId, pids: readonly number[]): void {
    const previous = this.watched.get(resource) ?? [];
    // A listed process has exited during or after the agent's check. Report the exit after the agent's own result.
    if (previous.some((each) => pids.includes(each.pid) && hasExited(each))) {
      this.unwatch(resource);
      setImmediate(() => this.onExit(resource));
      return;
    }
    const alive = pids.flatMap((pid) => previous.find((each) => each.pid === pid) ?? this.startWatching(pid) ?? []);
    for (const each of previous) if (!alive.includes(each)) each.stop();
    if (alive.length === 0) this.watched.delete(resource);
    else this.watched.set(resource, alive);
    this.updateTimer();
  }

  unwatch(resource: ResourceId): void {
    for (const { stop } of this.watched.get(resource) ?? []) stop();
    this.watched.delete(resource);
    this.updateTimer();
  }

  close(): void {
    for (const resource of [...this.watched.keys()]) this.unwatch(resource);
  }

  private startWatching(pid: number): WatchedProcess | undefined {
    const startTime = processStartTime(pid);
    if (startTime === undefined) return undefined;
    const fallBackToPolling = () => {
      watched.hasPidfd = false;
      this.updateTimer();
    };
    const watched: WatchedProcess = {
      pid,
      startTime,
      hasPidfd: true,
      stop: watchProcess(pid, { exited: () => this.poll(), failed: fallBackToPolling }),
    };
    return watched;
  }

  private updateTimer(): void {
    const processes = [...this.watched.values()].flat();
    const everyMs = processes.every(({ hasPidfd }) => hasPidfd) ? SLOW_POLL_MS : FAST_POLL_MS;
    if (processes.length > 0 && this.timer?.everyMs === everyMs) return;
    clearInterval(this.timer?.interval);
    this.timer = processes.length === 0 ? undefined : { everyMs, interval: setInterval(() => this.poll(), everyMs) };
  }

  private poll(): void {
    for (const [resource, processes] of [...this.watched]) {
      if (!processes.some(hasExited)) continue;
      this.unwatch(resource);
      this.onExit(resource);
    }
  }
}

function hasExited({ pid, startTime }: WatchedProcess): boolean {
  return processStartTime(pid) !== startTime;
}
