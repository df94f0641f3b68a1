/** Shares the IPC worker between users: one job per event-loop turn, users in rotation, each user's jobs in order. */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";

export class FairQueue {
  private tail: Promise<unknown> = Promise.resolve();

  /** `prepare` is awaited before every job. */
  constructor(private readonly prepare: () => Promise<void> | undefined) {}

  /** Resolves with the job's duration in milliseconds. */
  run(job: () => void): Promise<number> {
    const duration = this.tail.then(async () => {
      await nextTurn();
      await this.prepare();
      const start = performance.now();
      job();
      return performance.now() - start;
    });
    this.tail = duration;
    return duration;
  }
}

export interface JobOwner {
  /** Closes the connection at once and frees its buffers. */
  evict(reason: string): void;
}

/** The jobs of one user. Only one at a time is in the shared queue, which is what makes that queue fair. */
export class UserQueue {
  private jobs: { readonly owner: JobOwner; readonly run: () => void }[] = [];
  private draining = false;

  /** A throttled queue pauses after each job for as long as the job took, and for at least 1 ms. */
  constructor(
    private readonly queue: FairQueue,
    private readonly throttled: boolean,
  ) {}

  add(owner: JobOwner, run: () => void): void {
    this.jobs.push({ owner, run });
    if (!this.draining) void this.drain();
  }

  cancel(owner: JobOwner): void {
    this.jobs = this.jobs.filter((job) => job.owner !== owner);
  }

  /** Runs the next job. An exception closes only the connection that caused it. */
  private runNext(): void {
    const job = this.jobs.shift();
    try {
      job?.run();
    } catch (error) {
      job?.owner.evict(`internal error while serving this connection: ${error}`);
    }
  }

  private async drain(): Promise<void> {
    this.draining = true;
    while (this.jobs.length > 0) {
      const durationMs = await this.queue.run(() => this.runNext());
      if (this.throttled) await sleep(durationMs);
    }
    this.draining = false;
  }
}
