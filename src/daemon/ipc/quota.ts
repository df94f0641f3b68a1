/** Limits on what one user's connections may consume together. docs/internals/security.md lists them. */
import { MAX_FRAME_BYTES } from "../../wire/framing.js";
import type { JobOwner, UserQueue } from "./fair-queue.js";
import { type Caller, isRoot, quotaOwner } from "./peer-credentials.js";

const MIB = 1024 * 1024;

export interface Limits {
  readonly connections: number;
  readonly frameBytes: number;
  /** Incomplete requests and unread responses. */
  readonly bufferedBytes: number;
  /** Requests that the node has not answered yet, including those of closed connections. */
  readonly openRequests: number;
  /** Each passes through the real-time threads of up to three nodes. */
  readonly trafficQueriesPerSecond: number;
}

const READER: Limits = {
  connections: 64,
  frameBytes: 64 * 1024,
  bufferedBytes: 32 * MIB,
  openRequests: 128,
  trafficQueriesPerSecond: 64,
};
const BEFORE_HELLO: Limits = { ...READER, connections: 128 };
const ADMINISTRATOR: Limits = { ...READER, frameBytes: 8 * MIB };
const ROOT: Limits = {
  connections: 256,
  frameBytes: MAX_FRAME_BYTES,
  bufferedBytes: 256 * MIB,
  openRequests: 1024,
  trafficQueriesPerSecond: 1024,
};

/** Returns the limits of a connection. `caller` is undefined before the hello. */
export function limitsFor(readOnly: boolean, caller: Caller | undefined): Limits {
  if (!caller) return BEFORE_HELLO;
  if (readOnly) return READER;
  return isRoot(caller) ? ROOT : ADMINISTRATOR;
}

export function quotaKey(readOnly: boolean, caller: Caller | undefined): string {
  const user = caller ? `user ${quotaOwner(caller)}` : "new";
  return `${readOnly ? "ro" : "rw"} ${user}`;
}

export interface Connection extends JobOwner {
  readonly bufferedBytes: number;
}

export class Quota {
  openRequests = 0;
  /** Oldest first. */
  private readonly connections = new Set<Connection>();
  /** The connections with buffered data, in the order in which their buffers last grew. */
  private readonly buffering = new Set<Connection>();
  /** A queue of long jobs, of which only the first is running. */
  private bulkJobs: { readonly owner: Connection; readonly steps: Iterator<void> }[] = [];
  private trafficWindow = { start: Number.NEGATIVE_INFINITY, queries: 0 };

  constructor(
    readonly limits: Limits,
    readonly userQueue: UserQueue,
  ) {}

  /**
   * Adds a connection, and evicts another if that exceeds the limit. A new connection is always admitted, or idle ones
   * could lock out every client that shares the quota. Evicting the connection of median age spares both long-lived
   * subscribers and commands that have only just connected.
   */
  admit(connection: Connection): void {
    this.connections.add(connection);
    const limit = this.limits.connections;
    const victim = this.connections.size > limit ? [...this.connections][limit / 2] : undefined;
    if (victim) this.evict(victim, `this user has more than ${limit} connections`);
  }

  /** Counts a `get-traffic` request, and returns whether it is within the limit. `now` is monotonic time in ms. */
  admitTrafficQuery(now: number): boolean {
    if (now - this.trafficWindow.start >= 1000) this.trafficWindow = { start: now, queries: 0 };
    return ++this.trafficWindow.queries <= this.limits.trafficQueriesPerSecond;
  }

  release(connection: Connection): void {
    this.connections.delete(connection);
    this.buffering.delete(connection);
    this.userQueue.cancel(connection);
    const running = this.bulkJobs[0];
    this.bulkJobs = this.bulkJobs.filter(({ owner }) => owner !== connection);
    if (running?.owner === connection) this.continueBulkJob();
  }

  /** Evicts the connections that have been stuck longest. `active` is spared, so a response of any size can be read. */
  enforceBufferLimit(active: Connection): void {
    this.buffering.delete(active);
    let total = active.bufferedBytes;
    for (const other of [...this.buffering].reverse()) {
      total += other.bufferedBytes;
      if (other.bufferedBytes === 0) this.buffering.delete(other);
      else if (total > this.limits.bufferedBytes) this.evict(other, "this user has too much unread data");
    }
    this.buffering.add(active);
  }

  /**
   * Runs a long job one step per turn. A user's bulk jobs run one after another, which bounds their partial results.
   */
  addBulkJob(owner: Connection, steps: Iterator<void>): void {
    if (this.bulkJobs.push({ owner, steps }) === 1) this.continueBulkJob();
  }

  private continueBulkJob(): void {
    const job = this.bulkJobs[0];
    if (!job) return;
    this.userQueue.add(job.owner, () => {
      if (job.steps.next().done) this.bulkJobs.shift();
      this.continueBulkJob();
    });
  }

  private evict(connection: Connection, reason: string): void {
    this.release(connection);
    connection.evict(reason);
  }
}
