/**
 * The durable state of a node.
 *
 *     STATE/lock         the daemon that uses this directory (state-lock.ts)
 *     STATE/epoch        the highest epoch promised or used, the storage health, the newest revision's version,
 *                        whether leases may be extended, whether the key is retired, and the removal notice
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
import { forcedBootAtUpgrade } from "../../core/cib/migrations/forced-boot.js";
import { compareVersions, formatVersion, type RevisionVersion } from "../../core/cib/revisions/revision.js";
import { assertNever, errorMessage } from "../../core/model/invariant.js";
import type { DiskRecord, DiskState } from "../../core/protocol/host-io.js";
import type { WorkerLogger } from "../log.js";
import { readBootId } from "../system/boot-id.js";
import { HistoryFile, type LoadedHistory } from "./history-file.js";
import { JournalFile } from "./journal-file.js";
import { countSchema, revisionVersionSchema } from "./schemas.js";
import { prepareStateDirectory } from "./state-format.js";
import { checkOwner, type StateOwner } from "./state-owner.js";
import { type LoadedRecord, TwoCopyFile } from "./two-copy-file.js";
import { type WriteFailure, WriteInDoubtError } from "./write-failure.js";

const epochRecordSchema = z.object({
  epoch: countSchema,
  storageHealth: z.enum(["intact", "empty", "damaged"]),
  /** The newest revision in the history. A history that ends earlier has lost data. */
  newest: z.optional(revisionVersionSchema),
  isLeaseExtensionPossible: z.optional(z.boolean()),
  retiredKeyDigest: z.optional(z.string()),
  removalNotice: z.optional(z.object({ from: z.string(), revision: revisionVersionSchema })),
  /** Every start writes it, so it is absent only if an earlier release wrote the file. */
  forcedBoot: z.optional(z.object({ generation: countSchema, bootId: countSchema })),
});

const incarnationRecordSchema = z.object({ incarnation: countSchema });

/** Bounds the queue when the disk hangs. Further writes fail immediately. */
const MAX_QUEUED_WRITES = 1000;

interface QueuedWrite {
  readonly record: DiskRecord;
  readonly done: (failure?: WriteFailure) => void;
}

/** The content of the epoch file. */
type EpochRecord = Readonly<z.infer<typeof epochRecordSchema>>;

interface Files {
  readonly epoch: TwoCopyFile;
  readonly history: HistoryFile;
  readonly incarnation: TwoCopyFile;
  readonly journal: JournalFile;
}

export class Store {
  private queue: QueuedWrite[] = [];
  private draining: Promise<void> | undefined;
  private newest: RevisionVersion | undefined;

  private constructor(
    private readonly owner: StateOwner,
    private readonly files: Files,
    private epochRecord: EpochRecord,
    private readonly logger: WorkerLogger,
    readonly disk: DiskState,
    readonly incarnation: number,
  ) {
    this.newest = epochRecord.newest;
  }

  /** The caller holds the lock. Throws StateFormatError, StateDirectoryError or the file system's error. */
  static async open(directory: string, owner: StateOwner, logger: WorkerLogger, wallMs: number): Promise<Store> {
    await prepareStateDirectory(directory);
    const epochFile = await TwoCopyFile.open(join(directory, "epoch"));
    const incarnationFile = await TwoCopyFile.open(join(directory, "incarnation"));
    for (const [name, { record }] of [["epoch", epochFile] as const, ["incarnation", incarnationFile] as const])
      if (record) checkOwner(join(directory, name), owner, record);
    const loadedHistory = await HistoryFile.load(join(directory, "history"), owner);
    const assessment = assessStorage(directory, owner, epochFile, loadedHistory, incarnationFile);
    const incarnation = nextIncarnation(parseIncarnation(incarnationFile.record), wallMs);
    // Write the storage health first, in case the power fails during the repair.
    await epochFile.file.write({ ...assessment.epochRecord, ...owner });
    const history = await loadedHistory.open();
    await incarnationFile.file.write({ incarnation, ...owner });
    const journal = await JournalFile.open(join(directory, "journal"), logger);
    const { epoch, storageHealth, isLeaseExtensionPossible, retiredKeyDigest, removalNotice, forcedBoot } =
      assessment.epochRecord;
    const disk = {
      epoch,
      storageHealth,
      ...(isLeaseExtensionPossible && { isLeaseExtensionPossible }),
      ...(retiredKeyDigest && { retiredKeyDigest }),
      ...(removalNotice && { removalNotice }),
      ...(forcedBoot && forcedBoot.generation > 0 && { forcedBoot }),
      damage: assessment.damage,
      revisions: loadedHistory.revisions,
      journal: journal.entries,
    };
    const files = { epoch: epochFile.file, history, incarnation: incarnationFile.file, journal: journal.file };
    return new Store(owner, files, assessment.epochRecord, logger, disk, incarnation);
  }

  /** Resolves with undefined when the record is synced. Never rejects. */
  persist(record: DiskRecord): Promise<WriteFailure | undefined> {
    if (record.kind === "journal") return this.tryWrite([record]);
    if (this.queue.length >= MAX_QUEUED_WRITES)
      return Promise.resolve({
        error: `the disk is too slow: ${MAX_QUEUED_WRITES} writes are queued`,
        isInDoubt: false,
      });
    return new Promise((done) => {
      this.queue.push({ record, done });
      this.draining ??= this.drain();
    });
  }

  /** Finishes the queued writes. */
  async close(): Promise<void> {
    await this.draining;
    await this.files.history.close();
    await this.files.journal.close();
  }

  private async drain(): Promise<void> {
    for (let batch = this.takeBatch(); batch.length > 0; batch = this.takeBatch()) {
      const failure = await this.tryWrite(batch.map(({ record }) => record));
      for (const { done } of batch) done(failure);
    }
    await this.runMaintenance();
    this.draining = this.queue.length > 0 ? this.drain() : undefined;
  }

  /** Dequeues the leading records of the same kind. */
  private takeBatch(): readonly QueuedWrite[] {
    const kind = this.queue[0]?.record.kind;
    const otherKindIndex = this.queue.findIndex(({ record }) => record.kind !== kind);
    return this.queue.splice(0, otherKindIndex < 0 ? this.queue.length : otherKindIndex);
  }

  private async tryWrite(records: readonly DiskRecord[]): Promise<WriteFailure | undefined> {
    try {
      await this.write(records);
      return undefined;
    } catch (error) {
      const message = errorMessage(error);
      this.logger.error({ record: records[0]?.kind, error: message }, `cannot write to disk: ${message}`);
      return { error: message, isInDoubt: error instanceof WriteInDoubtError };
    }
  }

  /** Writes a batch of records, which must all be of the same kind. */
  private async write(records: readonly DiskRecord[]): Promise<void> {
    const [first] = records;
    switch (first?.kind) {
      case undefined:
        return;
      case "epoch":
        return this.updateEpochRecord({ epoch: Math.max(...filterByKind(records, "epoch").map(({ epoch }) => epoch)) });
      case "lease-extension":
        return this.updateEpochRecord({
          isLeaseExtensionPossible: filterByKind(records, first.kind).at(-1)?.isPossible,
        });
      case "retired-key":
        return this.updateEpochRecord({ retiredKeyDigest: filterByKind(records, first.kind).at(-1)?.digest });
      case "removal-notice":
        return this.updateEpochRecord({ removalNotice: filterByKind(records, first.kind).at(-1)?.notice });
      case "forced-boot":
        return this.updateEpochRecord({ forcedBoot: filterByKind(records, first.kind).at(-1)?.boot });
      case "recovered":
        return this.updateEpochRecord({ storageHealth: "intact" });
      case "unsynchronised":
        return this.updateEpochRecord({ storageHealth: "empty" });
      case "incarnation": {
        const incarnation = Math.max(...filterByKind(records, "incarnation").map((record) => record.incarnation));
        return this.files.incarnation.write({ incarnation, ...this.owner });
      }
      case "revision": {
        const revisions = filterByKind(records, "revision").map(({ revision }) => revision);
        await this.files.history.append(revisions);
        this.newest = newestVersion([
          ...(this.newest ? [this.newest] : []),
          ...revisions.map(({ version }) => version),
        ]);
        return;
      }
      case "journal":
        return this.files.journal.append(filterByKind(records, "journal").flatMap(({ entries }) => entries));
      default:
        return assertNever(first);
    }
  }

  private async updateEpochRecord(change: Partial<EpochRecord>): Promise<void> {
    const epochRecord = { ...this.epochRecord, ...change };
    await this.files.epoch.write({ ...epochRecord, ...this.owner });
    this.epochRecord = epochRecord;
  }

  /** Records the newest revision in the epoch file, and compacts the history. No caller waits for either. */
  private async runMaintenance(): Promise<void> {
    const { history } = this.files;
    if (this.newest !== this.epochRecord.newest)
      await this.updateEpochRecord({ newest: this.newest }).catch(this.logMaintenanceFailure);
    if (history.needsCompaction) await history.compact().catch(this.logMaintenanceFailure);
  }

  private readonly logMaintenanceFailure = (error: Error): void => {
    this.logger.warn(
      { error: error.message },
      `maintenance of the state directory failed and will be retried: ${error.message}`,
    );
  };
}

interface Assessment {
  readonly epochRecord: EpochRecord;
  readonly damage: readonly string[];
}

/** Determines the epoch and the storage health from the files that were found. */
function assessStorage(
  directory: string,
  owner: StateOwner,
  epoch: LoadedRecord,
  history: LoadedHistory,
  incarnationFile: LoadedRecord,
): Assessment {
  const recorded = epochRecordSchema.safeParse(epoch.record).data;
  const isAllMissing = epoch.missing && history.missing && incarnationFile.missing;
  const isNew = isAllMissing || (recorded?.epoch === 0 && recorded.storageHealth === "empty");
  const newest = newestVersion(history.revisions.map(({ version }) => version));
  const reportMissing = (name: string, { missing }: { readonly missing: boolean }) =>
    missing && !isNew ? [`${join(directory, name)} is missing`] : [];
  const historyPath = join(directory, "history");
  const losses = [
    ...reportMissing("epoch", epoch),
    ...(epoch.damage ? [epoch.damage] : []),
    ...reportMissing("history", history),
    ...history.damage,
    ...(recorded?.newest && endsBefore(newest, recorded.newest)
      ? [`${historyPath} ends before revision ${formatVersion(recorded.newest)}, which was stored earlier`]
      : []),
  ];
  const hasLostData = losses.length > 0 || (epoch.record && !recorded);
  return {
    epochRecord: {
      epoch: Math.max(recorded?.epoch ?? 0, ...history.revisions.map(({ version }) => version.epoch)),
      storageHealth: isNew
        ? "empty"
        : hasLostData && recorded?.storageHealth !== "empty"
          ? "damaged"
          : (recorded?.storageHealth ?? "damaged"),
      newest,
      isLeaseExtensionPossible: recorded?.isLeaseExtensionPossible,
      retiredKeyDigest: recorded?.retiredKeyDigest,
      removalNotice: recorded?.removalNotice,
      // The loss of the file must not pass for an upgrade, which would renew a forced quorum.
      forcedBoot:
        recorded?.forcedBoot ?? forcedBootAtUpgrade(recorded ? history.revisions : [], owner.node, readBootId()),
    },
    damage: [
      ...losses,
      ...reportMissing("incarnation", incarnationFile),
      ...(incarnationFile.damage ? [incarnationFile.damage] : []),
    ],
  };
}

/**
 * Returns the wall time, or, if the clock is behind the last incarnation, that incarnation plus a random step. A fixed
 * step would repeat an incarnation after the directory is restored from a backup, and peers would mistake the new
 * daemon for the old one.
 */
function nextIncarnation(last: number, wallMs: number): number {
  return wallMs > last ? wallMs : last + randomInt(1, 2 ** 20);
}

function parseIncarnation(record: object | undefined): number {
  return incarnationRecordSchema.safeParse(record).data?.incarnation ?? 0;
}

function endsBefore(newest: RevisionVersion | undefined, recorded: RevisionVersion): boolean {
  return newest === undefined || compareVersions(newest, recorded) < 0;
}

function newestVersion(versions: readonly RevisionVersion[]): RevisionVersion | undefined {
  return versions.reduce<RevisionVersion | undefined>((a, b) => (a && compareVersions(a, b) > 0 ? a : b), undefined);
}

function filterByKind<K extends DiskRecord["kind"]>(
  records: readonly DiskRecord[],
  kind: K,
): Extract<DiskRecord, { kind: K }>[] {
  return records.filter((record): record is Extract<DiskRecord, { kind: K }> => record.kind === kind);
}
