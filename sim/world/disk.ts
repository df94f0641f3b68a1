/**
 * A simulated disk. Synced writes are durable; a crash keeps a random prefix of the writes in flight.
 *
 * Writes are serialized, except journal writes, which delay no others. `wipe`, `restore` and `damage` produce the state
 * that the real store would read from an empty disk, a restored backup or a damaged file.
 */

import type { Revision } from "../../src/core/cib/revisions/revision.js";
import { KEPT_ENTRIES, mergeEntries, selectNewEntries } from "../../src/core/journal/entries.js";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import type { Millis } from "../../src/core/model/duration.js";
import { assertNever } from "../../src/core/model/invariant.js";
import type { DiskRecord, DiskState } from "../../src/core/protocol/host-io.js";
import type { Random } from "../random.js";
import type { Clock } from "./clock.js";

type QueuedRecord = Exclude<DiskRecord, { kind: "journal" }>;

interface Write {
  readonly record: QueuedRecord;
  readonly done: (error?: string) => void;
}

interface JournalWrite {
  readonly entries: readonly JournalEntry[];
  /** When the write became durable. */
  readonly at: Millis;
}

interface Snapshot {
  readonly at: Millis;
  readonly state: DiskState;
}

/** The promised epoch, or the revision history from some revision on. */
export type DamagedFile = "epoch" | "history";

const SYNC_MS = 2;
const EMPTY: DiskState = { epoch: 0, storageHealth: "empty", revisions: [] };

export class Disk {
  #state: DiskState = EMPTY;
  /** All earlier states, for `restore`. */
  #snapshots: Snapshot[] = [{ at: 0, state: EMPTY }];
  #incarnation = 0;
  #writes: Write[] = [];
  #journal: JournalWrite[] = [];
  /** The number of journal writes in flight. A crash discards them. */
  #journalWrites = 0;
  #crashes = 0;
  full = false;
  /** The duration of one sync. */
  syncMs: Millis = SYNC_MS;

  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  /** Returns the state that a daemon reads at startup. */
  get state(): DiskState {
    const written = this.#journal.flatMap(({ entries }) => entries);
    const journal = mergeEntries([], selectNewEntries([], written));
    return journal.length === 0 ? this.#state : { ...this.#state, journal };
  }

  get revisions(): readonly Revision[] {
    return this.#state.revisions;
  }

  get busy(): boolean {
    return this.#writes.length > 0 || this.#journalWrites > 0;
  }

  get isImpaired(): boolean {
    return this.full || this.syncMs !== SYNC_MS;
  }

  repair(): void {
    this.full = false;
    this.syncMs = SYNC_MS;
  }

  /** Sets the initial state, with no earlier one to restore. */
  preload(state: DiskState): void {
    this.#snapshots = [];
    this.#setState(state);
  }

  /**
   * Returns the incarnation of a daemon that starts now: above every earlier one on this disk, and at least the wall
   * time.
   */
  nextIncarnation(wallMs: Millis): number {
    this.#incarnation = Math.max(this.#incarnation + 1, wallMs);
    return this.#incarnation;
  }

  persist(record: DiskRecord, done: (error?: string, isInDoubt?: boolean) => void): void {
    if (record.kind === "journal") {
      this.#appendToJournal(record.entries, done);
      return;
    }
    this.#writes.push({ record, done });
    if (this.#writes.length === 1) this.#sync();
  }

  /** Simulates the death of the writer. A random prefix of its pending writes becomes durable, and no callback runs. */
  crash(): void {
    const survivingCount = this.full ? 0 : this.random.integer(this.#writes.length + 1);
    for (const write of this.#writes.slice(0, survivingCount)) this.#apply(write.record);
    this.#writes = [];
    this.#journalWrites = 0;
    this.#crashes++;
  }

  // --- faults, injected while no daemon runs

  wipe(): void {
    this.#incarnation = 0;
    this.#journal = [];
    this.#setState(EMPTY);
  }

  /** Restores a backup of the given age. */
  restore(ageMs: Millis): void {
    const backupTime = this.clock.now - ageMs;
    this.#incarnation = 0;
    this.#journal = this.#journal.filter(({ at }) => at <= backupTime);
    this.#setState((this.#snapshots.findLast(({ at }) => at <= backupTime) ?? this.#snapshots[0])?.state ?? EMPTY);
  }

  /**
   * Corrupts a file. A damaged epoch falls back to the newest epoch in the history. Revisions after a damaged one are
   * lost.
   */
  damage(file: DamagedFile): void {
    const { epoch, revisions } = this.#state;
    const health = this.#state.storageHealth === "empty" ? ("empty" as const) : ("damaged" as const);
    const damaged = { storageHealth: health, damage: [`${file} is damaged`] };
    switch (file) {
      case "epoch":
        this.#setState({ ...damaged, epoch: Math.max(0, ...revisions.map(({ version }) => version.epoch)), revisions });
        return;
      case "history":
        this.#setState({ ...damaged, epoch, revisions: revisions.slice(0, this.random.integer(revisions.length)) });
        return;
      default:
        assertNever(file);
    }
  }

  #appendToJournal(entries: readonly JournalEntry[], done: (error?: string) => void): void {
    const crashes = this.#crashes;
    this.#journalWrites++;
    this.clock.after(this.syncMs, () => {
      if (crashes !== this.#crashes) return;
      this.#journalWrites--;
      if (this.full) return done("no space left on device");
      this.#journal.push({ entries, at: this.clock.now });
      if (this.#journal.length > KEPT_ENTRIES) this.#journal.shift();
      done();
    });
  }

  #sync(): void {
    const write = this.#writes[0];
    if (!write) return;
    this.clock.after(this.syncMs, () => {
      if (this.#writes[0] !== write) return;
      this.#writes.shift();
      this.#sync();
      if (this.full) return write.done("no space left on device");
      this.#apply(write.record);
      write.done();
    });
  }

  #apply(record: QueuedRecord): void {
    const { epoch, revisions } = this.#state;
    const { damage: _, ...undamaged } = this.#state;
    switch (record.kind) {
      case "epoch":
        this.#setState({ ...this.#state, epoch: Math.max(epoch, record.epoch) });
        return;
      case "incarnation":
        this.#incarnation = Math.max(this.#incarnation, record.incarnation);
        return;
      case "revision":
        this.#setState({ ...this.#state, revisions: [...revisions, record.revision] });
        return;
      case "lease-extension":
        this.#setState({ ...this.#state, isLeaseExtensionPossible: record.isPossible });
        return;
      case "retired-key":
        this.#setState({ ...this.#state, retiredKeyDigest: record.digest });
        return;
      case "removal-notice":
        this.#setState({ ...this.#state, removalNotice: record.notice });
        return;
      case "forced-boot":
        this.#setState({ ...this.#state, forcedBoot: record.boot });
        return;
      case "unsynchronised":
        this.#setState({ ...this.#state, storageHealth: "empty" });
        return;
      case "recovered":
        this.#setState({ ...undamaged, storageHealth: "intact" });
        return;
      default:
        assertNever(record);
    }
  }

  #setState(state: DiskState): void {
    this.#state = state;
    this.#snapshots.push({ at: this.clock.now, state });
  }
}
