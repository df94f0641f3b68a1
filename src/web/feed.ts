/**
 * The server's only connection to the daemon. The daemon's load does not depend on the number of HTTP clients.
 *
 * A frozen daemon keeps its sockets open and sends nothing, just like an idle one. The feed therefore polls the newest
 * journal entry, which only the daemon's main process can supply, and withdraws the state while an answer is overdue.
 */

import { setTimeout as delay } from "node:timers/promises";
import { ClusterClient } from "../client/cluster-client.js";
import { PUBLIC_PROJECTION, projectJournal, projectState } from "../core/access/projection.js";
import { reportProjection } from "../core/access/redaction.js";
import { isSameVersion, type Revision, type RevisionVersion } from "../core/cib/revisions/revision.js";
import { entryKey, type JournalEntry } from "../core/journal/entry.js";
import type { Millis } from "../core/model/duration.js";
import type { ClusterState, Request, Response } from "../core/protocol/client-api.js";
import { Snapshot } from "./snapshot.js";

const POLL_MS = 500;
const RECONNECT_MS = 1000;
const REQUEST_TIMEOUT_MS = 30_000;
/** The status depends on the time too, for example when a constraint expires. */
const SNAPSHOT_LIFETIME_MS = 5000;
export const JOURNAL_ENTRIES = 1000;

export interface FeedOptions {
  /** Add redacted exit reasons and commands to the public view (docs/internals/security.md), which is otherwise all that is served. */
  readonly showDetails: boolean;
  readonly staleAfterMs: Millis;
  readonly log: (message: string) => void;
}

export type Reading =
  | { readonly snapshot: Snapshot; readonly error?: undefined }
  | { readonly snapshot?: undefined; readonly error: string };

export class Feed {
  private client: ClusterClient | undefined;
  private state: ClusterState | undefined;
  private journal: readonly JournalEntry[] = [];
  /** Only with `showDetails`: old exit reasons can quote values that have since been changed. */
  private history: readonly Revision[] = [];
  private snapshot: Snapshot | undefined;
  private error = "connecting to quorated";
  /** When the last answered poll was sent, by the monotonic clock. Undefined until a connection's first answer. */
  private confirmedAt: number | undefined;
  private stopped = false;

  constructor(private readonly options: FeedOptions) {}

  /** Returns the current state, or the reason why there is none. Never returns a stale state. */
  read(): Reading {
    const { state, confirmedAt } = this;
    if (!state || confirmedAt === undefined) return { error: this.error };
    if (performance.now() - confirmedAt > this.options.staleAfterMs) return { error: "quorated is not responding" };
    const now = Date.now();
    if (!this.snapshot || Math.abs(now - this.snapshot.time) > SNAPSHOT_LIFETIME_MS) {
      const projection = this.options.showDetails ? reportProjection(state, this.history) : PUBLIC_PROJECTION;
      this.snapshot = new Snapshot(projectState(state, projection), projectJournal(this.journal, projection), now);
    }
    return { snapshot: this.snapshot };
  }

  /** Rejects if the daemon is unreachable. */
  request(request: Request): Promise<Response> {
    return this.client?.request(request) ?? Promise.reject(new Error(this.error));
  }

  stop(): void {
    this.stopped = true;
    this.client?.close();
  }

  /** Connects, and reconnects until `stop` is called. Never rejects. */
  async run(): Promise<void> {
    while (!this.stopped) {
      try {
        this.client = await ClusterClient.open();
        if (!this.stopped) await Promise.all([this.watch(this.client), this.poll(this.client)]);
      } catch (error) {
        const { message } = error as Error;
        if (message !== this.error && !this.stopped) this.options.log(message);
        this.error = message;
      }
      this.client?.close();
      this.state = this.confirmedAt = this.snapshot = undefined;
      await delay(RECONNECT_MS, undefined, { ref: false });
    }
  }

  private async watch(client: ClusterClient): Promise<void> {
    let version: RevisionVersion | undefined;
    for await (const state of client.watch()) {
      if (this.options.showDetails && !(version && isSameVersion(version, state.revision.version))) {
        const response = await client.request({ kind: "get-history" }, REQUEST_TIMEOUT_MS);
        this.history = response.kind === "history" ? response.revisions : [];
        version = state.revision.version;
      }
      this.state = state;
      this.snapshot = undefined;
    }
  }

  private async poll(client: ClusterClient): Promise<void> {
    let fetched: string | undefined;
    for (;;) {
      const sentAt = performance.now();
      const [newest] = await readJournal(client, 1);
      const key = newest ? entryKey(newest.id) : "";
      if (key !== fetched) {
        this.journal = await readJournal(client, JOURNAL_ENTRIES);
        this.snapshot = undefined;
        fetched = key;
      }
      if (this.confirmedAt === undefined) this.options.log("connected to quorated");
      this.confirmedAt = sentAt;
      this.error = "connecting to quorated";
      await delay(POLL_MS, undefined, { ref: false });
    }
  }
}

/** Returns up to `limit` journal entries, or none if ACLs do not allow the account to read them. */
async function readJournal(client: ClusterClient, limit: number): Promise<readonly JournalEntry[]> {
  const response = await client.request({ kind: "get-journal", limit }, REQUEST_TIMEOUT_MS);
  return response.kind === "journal" ? response.entries : [];
}
