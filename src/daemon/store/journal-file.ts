/**
 * The journal on disk: one checksummed line per entry, in the order in which this node received them.
 *
 *     STATE/journal     the current file
 *     STATE/journal.1   the previous file
 *
 * The file is rotated at FILE_BYTES, so the two hold between one and two times that size. Appends that arrive during a
 * write are batched into the next one. The journal has its own queue, so it delays no other record.
 *
 * A corrupt line is logged and skipped. The entry is fetched from a peer in the next view.
 */
import { constants } from "node:fs";
import { type FileHandle, open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { KEPT_ENTRIES, mergeEntries, selectNewEntries } from "../../core/journal/entries.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { journalEntry } from "../../wire/codecs/journal.js";
import type { WorkerLogger } from "../log.js";
import { formatLine, splitLines } from "./checksummed-line.js";
import { readStateFile, syncDirectory } from "./durable-file.js";

const FILE_BYTES = 4 * 1024 * 1024;

interface QueuedAppend {
  readonly entries: readonly JournalEntry[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface JournalOptions {
  /** The size at which the file is rotated. Defaults to 4 MiB. */
  readonly fileBytes?: number;
}

export class JournalFile {
  private queue: QueuedAppend[] = [];
  private draining: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private readonly fileBytes: number,
    private file: FileHandle,
    private validBytes: number,
  ) {}

  /** Opens the file and returns the newest entries, sorted by id. Rejects with the file system's error. */
  static async open(
    path: string,
    logger: WorkerLogger,
    { fileBytes = FILE_BYTES }: JournalOptions = {},
  ): Promise<{ file: JournalFile; entries: readonly JournalEntry[] }> {
    const rotated = await readEntries(rotatedPath(path), logger);
    const current = await readEntries(path, logger);
    const storedEntries = [...rotated.entries, ...current.entries];
    const entries = mergeEntries([], selectNewEntries([], storedEntries)).slice(-KEPT_ENTRIES);
    const file = await openToAppend(path);
    if ((await file.stat()).size > current.validBytes) await file.truncate(current.validBytes);
    return { file: new JournalFile(path, fileBytes, file, current.validBytes), entries };
  }

  /** Resolves when the entries are synced. After a rejection, the file remains usable. */
  append(entries: readonly JournalEntry[]): Promise<void> {
    const done = new Promise<void>((resolve, reject) => this.queue.push({ entries, resolve, reject }));
    this.draining ??= this.drain();
    return done;
  }

  async close(): Promise<void> {
    await this.draining;
    await this.file.close();
  }

  private async drain(): Promise<void> {
    while (this.queue.length > 0) {
      const batch = this.queue.splice(0);
      try {
        await this.write(batch.flatMap(({ entries }) => entries));
        for (const { resolve } of batch) resolve();
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.draining = undefined;
  }

  private async write(entries: readonly JournalEntry[]): Promise<void> {
    const lines = Buffer.from(entries.map((entry) => formatLine(journalEntry.toWire(entry) as object)).join(""));
    if (this.validBytes > 0 && this.validBytes + lines.length > this.fileBytes) await this.rotate();
    if ((await this.file.stat()).size !== this.validBytes) await this.file.truncate(this.validBytes);
    await this.file.appendFile(lines);
    await this.file.datasync();
    this.validBytes += lines.length;
  }

  private async rotate(): Promise<void> {
    await rename(this.path, rotatedPath(this.path));
    const newFile = await openToAppend(this.path);
    await this.file.close();
    this.file = newFile;
    this.validBytes = 0;
  }
}

function rotatedPath(path: string): string {
  return `${path}.1`;
}

async function openToAppend(path: string): Promise<FileHandle> {
  const file = await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_APPEND, 0o600);
  await syncDirectory(dirname(path));
  return file;
}

async function readEntries(
  path: string,
  logger: WorkerLogger,
): Promise<{ readonly entries: readonly JournalEntry[]; readonly validBytes: number }> {
  const content = (await readStateFile(path)).content ?? Buffer.alloc(0);
  const { lines, tornBytes } = splitLines(content);
  const decoded = lines.map(({ record }) => decodeEntry(record));
  const corruptOffsets = lines.filter((_, index) => !decoded[index]).map(({ offset }) => offset);
  if (corruptOffsets.length > 0) {
    logger.error(
      { file: path, offsets: corruptOffsets },
      `${path}: skipped ${corruptOffsets.length} damaged line(s), the first at byte ${corruptOffsets[0]}`,
    );
  }
  return { entries: decoded.filter((entry) => entry !== undefined), validBytes: content.length - tornBytes };
}

/** Returns undefined for an entry that this version cannot decode. */
function decodeEntry(json: unknown): JournalEntry | undefined {
  return unlessThrown(() => (json === undefined ? undefined : journalEntry.fromWire(json)));
}
