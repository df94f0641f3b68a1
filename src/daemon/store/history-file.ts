/**
 * The revision history on disk: a header that names the owner, then one checksummed line per revision.
 *
 * An incomplete last line is a write torn by a power failure. It was never acknowledged, so it is dropped. A bad
 * checksum on a complete line, or a missing header, is corruption: the damage is reported, the file is kept as
 * `*.corrupt`, and the valid lines are copied to a new file.
 *
 * At twice HISTORY_LIMIT revisions, the file is compacted to the newest HISTORY_LIMIT. It is replaced atomically, so a
 * power failure or a full disk during compaction loses nothing.
 */

import { link, readFile } from "node:fs/promises";
import * as z from "zod/mini";
import { BASE_FEATURE_LEVEL, supportedLevel } from "../../core/cib/revisions/feature-level.js";
import { buildHistory, HISTORY_LIMIT, isEmptyVersion } from "../../core/cib/revisions/history.js";
import { compareVersions, type Revision, type RevisionVersion, versionKey } from "../../core/cib/revisions/revision.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { revision as revisionCodec } from "../../wire/codecs/revision.js";
import { shareStructure } from "../workers/delta.js";
import { AppendOnlyFile } from "./append-only-file.js";
import { formatLine, type Line, splitLines } from "./checksummed-line.js";
import { readStateFile, replaceFile } from "./durable-file.js";
import { revisionVersionSchema } from "./schemas.js";
import { STATE_FORMAT, StateFormatError } from "./state-format.js";
import { checkOwner, type StateOwner } from "./state-owner.js";

const versionSchema = z.object({ revision: z.object({ version: revisionVersionSchema }) });
const headerSchema = z.object({ history: z.object({ cluster: z.string(), node: z.string() }) });

/** A revision's line in the file. */
interface StoredRevision {
  readonly version: RevisionVersion;
  readonly bytes: Buffer;
}

/** One for each line after the header, so that compaction can copy lines without parsing them. */
interface IndexEntry {
  readonly version: RevisionVersion;
  readonly length: number;
}

export interface LoadedHistory {
  /** Oldest first. At most HISTORY_LIMIT. */
  readonly revisions: readonly Revision[];
  readonly missing: boolean;
  /** Messages that describe any corruption. The file has not been repaired yet. */
  readonly damage: readonly string[];
  /** Repairs the file if necessary, and opens it for appending. */
  readonly open: () => Promise<HistoryFile>;
}

export class HistoryFile {
  private constructor(
    private readonly path: string,
    private readonly header: Buffer,
    private file: AppendOnlyFile,
    private index: readonly IndexEntry[],
    private compactAt = 2 * HISTORY_LIMIT,
  ) {}

  /** Reads the file. Throws StateFormatError if it is too new, and StateDirectoryError if it is unreadable or another node's. */
  static async load(path: string, owner: StateOwner): Promise<LoadedHistory> {
    const { content, damage: readDamage } = await readStateFile(path);
    const { lines, tornBytes } = splitLines(content ?? Buffer.alloc(0));
    const header = formatHeader(owner);
    const hasHeader = readHeader(path, owner, lines);
    let previous: Revision | undefined;
    const entries = lines.slice(hasHeader ? 1 : 0).map((line) => {
      previous = shareStructure(previous, readRevision(line.record));
      return { line, revision: previous };
    });
    const revisions = entries.flatMap(({ revision }) => revision ?? []);
    const damagedLines = entries.map(({ line }) => line).filter(({ record }) => !isRevisionRecord(record));
    const damage = [
      ...(readDamage ? [readDamage] : []),
      ...(content && !hasHeader ? [`${path} has no valid header`] : []),
      ...damagedLines.map(({ offset }) => `${path} is damaged at byte ${offset}`),
    ];
    const valid = entries
      .filter(({ line }) => isRevisionRecord(line.record))
      .map(({ line, revision }) => ({
        version: revision?.version ?? requireSuperseded(path, line, revisions),
        bytes: line.bytes,
      }));
    const open = async () => {
      const isIntact = content && damage.length === 0;
      const repaired = Buffer.concat([header, ...valid.map(({ bytes }) => bytes)]);
      if (!isIntact) await recreateFile(path, repaired, content !== undefined);
      const file = await AppendOnlyFile.open(path, isIntact ? content.length - tornBytes : repaired.length);
      return new HistoryFile(path, header, file, buildIndex(valid));
    };
    const retained = buildHistory(revisions).filter(({ version }) => !isEmptyVersion(version));
    return { revisions: retained, missing: content === undefined && !readDamage, damage, open };
  }

  /** Appends the revisions with one sync, or rejects. Calls must not overlap. */
  async append(revisions: readonly Revision[]): Promise<void> {
    const entries = revisions.map((revision) => ({ version: revision.version, bytes: formatRevision(revision) }));
    await this.file.append(Buffer.concat(entries.map(({ bytes }) => bytes)));
    this.index = [...this.index, ...buildIndex(entries)];
  }

  get needsCompaction(): boolean {
    return this.index.length >= this.compactAt;
  }

  /**
   * Keeps only the newest HISTORY_LIMIT revisions. On failure, rejects and leaves the file unchanged. Compaction is
   * then due again HISTORY_LIMIT / 2 revisions later.
   */
  async compact(): Promise<void> {
    this.compactAt = this.index.length + HISTORY_LIMIT / 2;
    const content = await readFile(this.path);
    const expectedBytes = this.index.reduce((sum, { length }) => sum + length, this.header.length);
    if (content.length < expectedBytes) throw new Error(`${this.path} was truncated by another program`);
    const retained = newestEntries(content.subarray(this.header.length), this.index);
    const compacted = Buffer.concat([this.header, ...retained.map(({ bytes }) => bytes)]);
    await replaceFile(this.path, compacted);
    const oldFile = this.file;
    this.file = await AppendOnlyFile.open(this.path, compacted.length);
    this.index = buildIndex(retained);
    this.compactAt = 2 * HISTORY_LIMIT;
    await oldFile.close();
  }

  async close(): Promise<void> {
    await this.file.close();
  }
}

/** Keeps the corrupt file as a hard link, which needs no space on a full disk. */
async function recreateFile(path: string, content: Buffer, keepCorrupt: boolean): Promise<void> {
  if (keepCorrupt) await link(path, `${path}.${Date.now()}.corrupt`);
  await replaceFile(path, content);
}

function buildIndex(entries: readonly StoredRevision[]): readonly IndexEntry[] {
  return entries.map(({ version, bytes }) => ({ version, length: bytes.length }));
}

/** Returns the last line of each of the newest HISTORY_LIMIT versions. */
function newestEntries(lines: Buffer, index: readonly IndexEntry[]): readonly StoredRevision[] {
  const byVersion = new Map<string, StoredRevision>();
  let offset = 0;
  for (const { version, length } of index) {
    byVersion.set(versionKey(version), { version, bytes: lines.subarray(offset, offset + length) });
    offset += length;
  }
  return [...byVersion.values()].sort((a, b) => compareVersions(a.version, b.version)).slice(-HISTORY_LIMIT);
}

function formatHeader(owner: StateOwner): Buffer {
  return Buffer.from(formatLine({ format: STATE_FORMAT, history: { cluster: owner.cluster, node: owner.node } }));
}

function readHeader(path: string, owner: StateOwner, [first]: readonly Line[]): boolean {
  const header = headerSchema.safeParse(first?.record).data;
  if (!header) return false;
  checkOwner(path, owner, header.history);
  return true;
}

function formatRevision(revision: Revision): Buffer {
  return Buffer.from(formatLine({ revision: revisionCodec.toWire(revision) }));
}

function isRevisionRecord(record: unknown): record is { readonly revision: unknown } {
  return typeof record === "object" && record !== null && "revision" in record;
}

/** Decodes with the strict wire codec, so that the record of a later version is rejected instead of misread. */
function readRevision(record: unknown): Revision | undefined {
  if (!isRevisionRecord(record)) return undefined;
  const revision = unlessThrown(() => revisionCodec.fromWire(record.revision));
  return (revision?.featureLevel ?? BASE_FEATURE_LEVEL) <= supportedLevel() ? revision : undefined;
}

/**
 * Returns the version in a line that a newer Quorate has written, which stays in the file but is not loaded. Throws
 * StateFormatError unless one of `readable` supersedes it, because skipping it would lose an acknowledged change.
 */
function requireSuperseded(path: string, { record, offset }: Line, readable: readonly Revision[]): RevisionVersion {
  const version = versionSchema.safeParse(record).data?.revision.version;
  if (version && readable.some((revision) => compareVersions(revision.version, version) > 0)) return version;
  throw new StateFormatError(
    `${path}: the revision at byte ${offset} was written by a newer version of Quorate. Install that version again. ` +
      "To downgrade, first remove its new features from the configuration while this node runs it",
  );
}
