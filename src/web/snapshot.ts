import type { JournalEntry } from "../core/journal/entry.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { buildStatusModel, type StatusModel } from "../status/model.js";

/** One state of the cluster. Everything derived from it is computed on first use and shared by all clients. */
export class Snapshot {
  private readonly results = new Map<string, unknown>();

  constructor(
    readonly state: ClusterState,
    readonly journal: readonly JournalEntry[],
    /** Milliseconds since 1970. */
    readonly time: number,
  ) {}

  get model(): StatusModel {
    return this.cached("model", () => buildStatusModel(this.state, this.time));
  }

  /**
   * Returns the result of `compute`, which runs once per key. Keys must come from a bounded set, never from unchecked
   * input.
   */
  cached<T>(key: string, compute: () => T): T {
    if (!this.results.has(key)) this.results.set(key, compute());
    return this.results.get(key) as T;
  }
}
