/**
 * The IPC worker's replica of the data that clients can query.
 *
 * The replica pulls deltas when it needs them. So it is never older than the request that it answers, nothing queues up
 * behind a busy IPC worker, and a daemon without clients does no work for it.
 */
import type { Revision } from "../../core/cib/revisions/revision.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type Delta, DeltaDecoder, DeltaEncoder } from "../workers/delta.js";

/** Immutable data. Items that have not changed must keep their identity from one call to the next. */
export interface Queryable {
  state(): ClusterState;
  history(): readonly Revision[];
  journal(): readonly JournalEntry[];
}

export interface ListUpdate {
  readonly delta: Delta;
  readonly complete: boolean;
}

/** Sends a list in batches, so that a replica that is far behind cannot block the main process for long. */
export class ListSource<T> {
  private readonly encoder = new DeltaEncoder<readonly T[]>();
  private sent = new Set<T>();

  constructor(private readonly batchSize: number) {}

  nextUpdate(list: readonly T[]): ListUpdate {
    let unsent = 0;
    const items = list.filter((item) => this.sent.has(item) || ++unsent <= this.batchSize);
    this.sent = new Set(items);
    return { delta: this.encoder.encode(items), complete: items.length === list.length };
  }
}

export class ListReplica<T> {
  private readonly decoder = new DeltaDecoder<readonly T[]>();
  private reading: Promise<unknown> = Promise.resolve();

  constructor(private readonly pull: () => Promise<ListUpdate>) {}

  /** Returns the current list. Concurrent reads take turns, so at most one pull waits for the main process. */
  read(): Promise<readonly T[]> {
    const list = this.reading.then(() => this.catchUp());
    this.reading = list;
    return list;
  }

  private async catchUp(): Promise<readonly T[]> {
    for (;;) {
      const { delta, complete } = await this.pull();
      const list = this.decoder.decode(delta);
      if (complete) return list;
    }
  }
}
