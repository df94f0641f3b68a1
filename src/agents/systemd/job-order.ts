/**
 * Resolves jobs that wait for the daemon to exit while the daemon waits for them.
 *
 * At shutdown, systemd queues a stop job for every unit, and those of managed units are ordered after the daemon's own.
 * A StopUnit call is merged into the queued job, and would wait with it. In the mode `ignore-dependencies` the job runs
 * at once (org.freedesktop.systemd1(5), systemctl(1) `--job-mode`).
 */
import { BusFailure, type SystemdBus } from "./systemd-bus.js";

export const DAEMON_UNIT = "quorated.service";

interface Job {
  readonly id: number;
  readonly unit: string;
  /** `start`, `stop`, `restart`... */
  readonly type: string;
}

/** A view of the job queue for one decision. */
export class JobOrder {
  private readonly known = new Map<number, Promise<readonly Job[]>>();

  constructor(
    private readonly bus: SystemdBus,
    private readonly deadline: number,
  ) {}

  /** Returns whether the job waits for other jobs, none of which can finish before the daemon has exited. */
  async isDeadlocked(id: number): Promise<boolean> {
    const predecessors = await this.predecessors(id);
    for (const job of predecessors) if (!(await this.needsDaemonExit(job, new Set()))) return false;
    return predecessors.length > 0;
  }

  /**
   * Returns the units whose jobs this one waits for, directly or not. The daemon's job waits for us, so it is left out.
   */
  async awaitedUnits(id: number): Promise<readonly string[]> {
    const ids = new Set([id]);
    const units = new Set<string>();
    for (const each of ids) {
      for (const job of await this.predecessors(each)) {
        if (job.unit === DAEMON_UNIT) continue;
        ids.add(job.id);
        units.add(job.unit);
      }
    }
    return [...units];
  }

  private async needsDaemonExit(job: Job, visited: Set<number>): Promise<boolean> {
    if (job.unit === DAEMON_UNIT) return job.type === "stop" || job.type === "restart";
    if (visited.has(job.id)) return false;
    visited.add(job.id);
    for (const earlier of await this.predecessors(job.id))
      if (await this.needsDaemonExit(earlier, visited)) return true;
    return false;
  }

  private predecessors(id: number): Promise<readonly Job[]> {
    return this.known.getOrInsertComputed(id, () => this.readPredecessors(id));
  }

  /**
   * Returns the jobs that a job directly waits for. systemd omits the jobs that already run with `ignore-dependencies`.
   */
  private async readPredecessors(id: number): Promise<readonly Job[]> {
    try {
      const rows = await this.bus.call({ member: "GetJobBefore", signature: "u", body: [id] }, this.deadline);
      return (rows as [number, string, string][]).map(([id, unit, type]) => ({ id, unit, type }));
    } catch (error) {
      // The job has finished in the meantime.
      if (error instanceof BusFailure && error.kind === "refused") return [];
      throw error;
    }
  }
}
