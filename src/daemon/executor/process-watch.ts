/**
 * Reports the death of a resource's processes immediately, instead of at the next monitor.
 *
 * Agents list pids in the watch file, and `onExit` is called once per resource. Only processes that were seen alive are
 * watched; otherwise an agent that keeps listing a dead pid would trigger monitors forever. A reused pid counts as an
 * exit.
 *
 * A process that cannot be watched, as when descriptors run out, is left to the next monitor, which tries again.
 */
import type { ResourceId } from "../../core/model/names.js";
import { SystemError } from "../../linux/libc.js";
import { watchExit } from "../../linux/process.js";
import { processStartTime } from "../../linux/process-start-time.js";

interface WatchedProcess {
  readonly pid: number;
  readonly startTime: string;
  readonly stop: () => void;
}

export class ProcessWatch {
  private readonly watched = new Map<ResourceId, readonly WatchedProcess[]>();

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
    const alive = pids.flatMap(
      (pid) => previous.find((each) => each.pid === pid) ?? this.startWatching(resource, pid) ?? [],
    );
    for (const each of previous) if (!alive.includes(each)) each.stop();
    if (alive.length === 0) this.watched.delete(resource);
    else this.watched.set(resource, alive);
  }

  pidsOf(resource: ResourceId): number[] {
    return this.watched.get(resource)?.map(({ pid }) => pid) ?? [];
  }

  unwatch(resource: ResourceId): void {
    for (const { stop } of this.watched.get(resource) ?? []) stop();
    this.watched.delete(resource);
  }

  close(): void {
    for (const resource of [...this.watched.keys()]) this.unwatch(resource);
  }

  private startWatching(resource: ResourceId, pid: number): WatchedProcess | undefined {
    const startTime = processStartTime(pid);
    if (startTime === undefined) return undefined;
    const reportExit = () => {
      this.unwatch(resource);
      this.onExit(resource);
    };
    const stop = tryWatchExit(pid, reportExit);
    if (!hasExited({ pid, startTime })) return stop && { pid, startTime, stop };
    // The process has exited just now, so the pidfd may be that of another one.
    stop?.();
    const report = setImmediate(reportExit);
    return { pid, startTime, stop: () => clearImmediate(report) };
  }
}

function tryWatchExit(pid: number, onExit: () => void): (() => void) | undefined {
  try {
    return watchExit(pid, onExit);
  } catch (error) {
    if (error instanceof SystemError) return undefined;
    throw error;
  }
}

function hasExited({ pid, startTime }: Omit<WatchedProcess, "stop">): boolean {
  return processStartTime(pid) !== startTime;
}
