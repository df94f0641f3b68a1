/**
 * The durable state of a node.
 *
 *     STATE/lock         the daemon that uses this directory
 *     STATE/epoch        the highest epoch promised or used, the storage health, and the newest revision's version
 *     STATE/history      the revisions
 *     STATE/incarnation  the incarnation of the last start; the next one is greater even if the clock went back
 *     STATE/journal      the event journal (journal-file.ts), which has its own write queue
 *
 * `persist` writes records in order, syncing each before the next. Consecutive queued records of one kind are batched.
 * A failed write (a full or read-only disk) returns an error, and affects neither stored data nor later writes. The
 * daemon runs the store in a worker process (store-worker.ts).
 *
 * Damaged or missing data is detected at start-up, from checksums and by comparing the files with each other. A node
 * that lost data may have forgotten its promises, so its vote must not count, even after another crash. The storage
 * health is therefore written before any repair, and returns to `intact` only when the core persists `recovered`. If
 * the epoch file is damaged, the highest epoch in the history replaces it.
 *
 * Checksums cannot detect that the whole directory was restored from a backup. See
 * core/node/replication/state-recovery.ts.
 */

import { randomInt } from "node:crypto";
import { join } from "node:path";
import * as z from "zod/mini";
import { compareVersions, formatVersion, type RevisionVersion } from "../../core/cib/revision.js";
import { assertNever } from "../../core/model/invariant.js";
import type { DiskRecord, DiskState } from "../../core/protocol/host-io.js";
import type { StorageHealth } from "../../core/protocol/peer-messages.js";
import type { WorkerLogger } from "../log.js";
import { claimDirectory } from "../system/claim-directory.js";
import { type FoundHistory, HistoryFile } from "./history-file.js";
import { JournalFile } from "./journal-file.js";
import { countSchema, revisionVersionSchema } from "./schemas.js";
import { lockStateDirectory, type StateLock } from "./state-lock.js";
import { checkOwner, type Owner } from "./state-refused.js";
import { type FoundRecord, TwoCopyFile } from "./two-copy-file.js";

/** The epoch file stores the storage health in the field `memory`, with the values that version 0.1 used. */
const HEALTH_TO_STORED = { intact: "whole", empty: "blank", damaged: "damaged" } as const;
const STORED_TO_HEALTH = { whole: "intact", blank: "empty", damaged: "damaged" } as const;

const epochRecordSchema = z.object({
  epoch: countSchema,
  memory: z.enum(HEALTH_TO_STORED),
  newest: z.optional(revisionVersionSchema),
});

const incarnationRecordSchema = z.object({ incarnation: countSchema });

/** Bounds the queue when the disk hangs. Further writes fail immediately. */
const MOST_WAITING = 1000;

interface Write {
  readonly record: DiskRecord;
  readonly done: (error?: string) => void;
}

/** The content of the epoch file. */
interface Promised {
  readonly epoch: number;
  readonly storageHealth: StorageHealth;
  /** The newest revision in the history. A history that ends earlier has lost data. */
  readonly newest?: RevisionVersion | undefined;
}

interface Files {
  readonly lock: StateLock;
  readonly promised: TwoCopyFile;
  readonly history: HistoryFile;
  readonly incarnation: TwoCopyFile;
  readonly journal: JournalFile;
}

export class Store {
  private waiting: Write[] = [];
  private draining: Promise<void> | undefined;
  private newest: RevisionVersion | undefined;

  private constructor(
    private readonly owner: Owner,
    private readonly files: Files,
    private promised: Promised,
    private readonly logger: WorkerLogger,
    readonly disk: DiskState,
    readonly incarnation: number,
  ) {
    this.newest = promised.newest;
  }

  /** Throws StateDirectoryInUse, StateDirectoryError or the file system's error. */
  static async open(
    directory: string,
    owner: Owner,
    logger: WorkerLogger,
    wallMs: number,
    daemonPid = process.pid,
  ): Promise<Store> {
    await claimDirectory(directory, 0o750);
    const lock = await lockStateDirectory(directory, daemonPid);
    try {
      return await Store.read(directory, owner, lock, logger, wallMs);
    } catch (error) {
      if (!lock.inherited) await lock.release();
      throw error;
    }
  }

  private static async read(
    directory: string,
    owner: Owner,
    lock: StateLock,
    logger: WorkerLogger,
    wallMs: number,
  ): Promise<Store> {
    const epochFile = await TwoCopyFile.open(join(directory, "epoch"));
    const started = await TwoCopyFile.open(join(directory, "incarnation"));
    for (const [name, { record }] of [["epoch", epochFile] as const, ["incarnation", started] as const]) {
      if (record) checkOwner(join(directory, name), owner, record);
    }
    const found = await HistoryFile.find(join(directory, "history"), owner);
    const known = judge(directory, epochFile, found, started);
    const incarnation = nextIncarnation(readIncarnation(started.record), wallMs);
    // Write the storage health first, in case the power fails during the repair.
    await epochFile.file.write(formatEpochRecord(known.promised, owner));
    const history = await found.open();
    await started.file.write({ incarnation, ...owner });
    const journal = await JournalFile.open(join(directory, "journal"), logger);
    const { epoch, storageHealth } = known.promised;
    const disk = { epoch, storageHealth, damage: known.damage, revisions: found.revisions, journal: journal.entries };
    const files = { lock, promised: epochFile.file, history, incarnation: started.file, journal: journal.file };
    return new Store(owner, files, known.promised, logger, disk, incarnation);
  }

  /** Resolves with undefined when the record is synced, or with an error message. Never rejects. */
  persist(record: DiskRecord): Promise<string | undefined> {
    if (record.kind === "journal") return this.carriedOut([record]);
    if (this.waiting.length >= MOST_WAITING) {
      return Promise.resolve(`the disk is too slow: ${MOST_WAITING} writes are waiting for it`);
    }
    return new Promise((done) => {
      this.waiting.push({ record, done });
      this.draining ??= this.drain();
    });
  }

  /** Finishes the queued writes and releases the lock. */
  async close(): Promise<void> {
    await this.draining;
    await this.files.history.close();
    await this.files.journal.close();
    await this.files.lock.release();
  }

  private async drain(): Promise<void> {
    for (let batch = this.takeBatch(); batch.length > 0; batch = this.takeBatch()) {
      const error = await this.carriedOut(batch.map(({ record }) => record));
      for (const { done } of batch) done(error);
    }
    await this.tidyUp();
    this.draining = this.waiting.length > 0 ? this.drain() : undefined;
  }

  /** Dequeues the leading records of the same kind. */
  private takeBatch(): readonly Write[] {
    const kind = this.waiting[0]?.record.kind;
    const other = this.waiting.findIndex(({ record }) => record.kind !== kind);
    return this.waiting.splice(0, other < 0 ? this.waiting.length : other);
  }

  private async carriedOut(records: readonly DiskRecord[]): Promise<string | undefined> {
    try {
      await this.write(records);
      return undefined;
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      this.logger.error({ record: records[0]?.kind, error: why }, `cannot write to disk: ${why}`);
      return why;
    }
  }

  /** All records must be of the same kind. */
  private async write(records: readonly DiskRecord[]): Promise<void> {
    const [first] = records;
    switch (first?.kind) {
      case undefined:
        return;
      case "epoch":
        return this.promise({ epoch: Math.max(...only(records, "epoch").map(({ epoch }) => epoch)) });
      case "recovered":
        return this.promise({ storageHealth: "intact" });
      case "incarnation": {
        const incarnation = Math.max(...only(records, "incarnation").map((record) => record.incarnation));
        return this.files.incarnation.write({ incarnation, ...this.owner });
      }
      case "revision": {
        const revisions = only(records, "revision").map(({ revision }) => revision);
        await this.files.history.append(revisions);
        this.newest = newestOf([...(this.newest ? [this.newest] : []), ...revisions.map(({ version }) => version)]);
        return;
      }
      case "journal":
        return this.files.journal.append(only(records, "journal").flatMap(({ entries }) => entries));
      default:
        return assertNever(first);
    }
  }

  private async promise(change: Partial<Promised>): Promise<void> {
    const promised = { ...this.promised, ...change };
    await this.files.promised.write(formatEpochRecord(promised, this.owner));
    this.promised = promised;
  }

  /** Records the newest revision in the epoch file, and compacts the history. No caller waits for either. */
  private async tidyUp(): Promise<void> {
    const { history } = this.files;
    if (this.newest !== this.promised.newest) await this.promise({ newest: this.newest }).catch(this.postponed);
    if (history.isLong) await history.shorten().catch(this.postponed);
  }

  private readonly postponed = (error: Error): void => {
    this.logger.warn({ error: error.message }, `tidying up the state directory is put off: ${error.message}`);
  };
}

interface Judgement {
  readonly promised: Promised;
  readonly damage: readonly string[];
}

/** Determines the epoch and the storage health from the files that were found. */
function judge(directory: string, epoch: FoundRecord, history: FoundHistory, started: FoundRecord): Judgement {
  const recorded = readPromised(epoch.record);
  const never = epoch.missing && history.missing && started.missing;
  const fresh = never || (recorded?.epoch === 0 && recorded.storageHealth === "empty");
  const newest = newestOf(history.revisions.map(({ version }) => version));
  const gone = (name: string, { missing }: { readonly missing: boolean }) =>
    missing && !fresh ? [`${join(directory, name)} is gone`] : [];
  const losses = [
    ...gone("epoch", epoch),
    ...(epoch.damage ? [epoch.damage] : []),
    ...gone("history", history),
    ...history.damage,
    ...(recorded?.newest && endsBefore(newest, recorded.newest)
      ? [`${join(directory, "history")} ends before revision ${formatVersion(recorded.newest)}, which it had`]
      : []),
  ];
  const lost = losses.length > 0 || (epoch.record && !recorded);
  return {
    promised: {
      epoch: Math.max(recorded?.epoch ?? 0, ...history.revisions.map(({ version }) => version.epoch)),
      storageHealth: fresh
        ? "empty"
        : lost && recorded?.storageHealth !== "empty"
          ? "damaged"
          : (recorded?.storageHealth ?? "damaged"),
      newest,
    },
    damage: [...losses, ...gone("incarnation", started), ...(started.damage ? [started.damage] : [])],
  };
}

function readPromised(record: object | undefined): Promised | undefined {
  const stored = epochRecordSchema.safeParse(record).data;
  return stored && { epoch: stored.epoch, storageHealth: STORED_TO_HEALTH[stored.memory], newest: stored.newest };
}

function formatEpochRecord({ epoch, storageHealth, newest }: Promised, owner: Owner): object {
  return { epoch, memory: HEALTH_TO_STORED[storageHealth], newest, ...owner };
}

/**
 * If the clock is behind the disk, the step is random. A fixed step would repeat an incarnation after the directory is
 * restored from a backup, and peers would mistake the new daemon for the old one.
 */
function nextIncarnation(last: number, wallMs: number): number {
  return wallMs > last ? wallMs : last + randomInt(1, 2 ** 20);
}

function readIncarnation(record: object | undefined): number {
  return incarnationRecordSchema.safeParse(record).data?.incarnation ?? 0;
}

function endsBefore(newest: RevisionVersion | undefined, recorded: RevisionVersion): boolean {
  return newest === undefined || compareVersions(newest, recorded) < 0;
}

function newestOf(versions: readonly RevisionVersion[]): RevisionVersion | undefined {
  return versions.reduce<RevisionVersion | undefined>((a, b) => (a && compareVersions(a, b) > 0 ? a : b), undefined);
}

function only<K extends DiskRecord["kind"]>(
  records: readonly DiskRecord[],
  kind: K,
): Extract<DiskRecord, { kind: K }>[] {
  return records.filter((record): record is Extract<DiskRecord, { kind: K }> => record.kind === kind);
}
