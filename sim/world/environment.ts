/** The parts of a simulation that its clusters share: time, the trace and etcd. Node names must be unique in it. */
import type { Millis } from "../../src/core/model/duration.js";
import { SiteInvariant } from "../checks/sites.js";
import { EventQueue } from "../event-queue.js";
import { Random } from "../random.js";
import type { TraceLine } from "../trace-log.js";
import { Etcd } from "./etcd.js";

export class Environment {
  readonly queue = new EventQueue();
  readonly trace: TraceLine[] = [];
  readonly etcd: Etcd;
  readonly clusters: { isBusy(): boolean }[] = [];
  readonly siteInvariant = new SiteInvariant();
  /** The checks that did not apply or were excused, as `CHECK: REASON`, since the last `takeSkippedChecks`. */
  readonly skippedChecks = new Set<string>();
  /** When something other than a heartbeat or a recurring monitor last happened. */
  lastActivity: Millis = 0;

  constructor(seed: number) {
    this.etcd = new Etcd(this.queue, new Random(seed, "etcd"));
  }

  takeSkippedChecks(): string[] {
    const skipped = [...this.skippedChecks].sort();
    this.skippedChecks.clear();
    return skipped;
  }
}
