/**
 * The history of the configuration on disk: whose it is, then one checked line a revision, appended as they came.
 *
 * What was torn by a power cut was never reported, so it is dropped. A line that is whole but does not fit its checksum, or
 * a file without its first line, is a fault of the disk: it is said where, the file is kept aside, and the lines that are
 * good go on in a new one.
 * Bounded: when it holds twice as many revisions as a history keeps (core/cib/history.ts), it is written anew with the
 * newest of them, beside the old one and then in its place: a power cut or a full disk on the way loses nothing.
 */

import { link, readFile } from "node:fs/promises";
import * as z from "zod/mini";
import { BASE_FEATURE_LEVEL, supportedLevel } from "../../core/cib/feature-level.js";
import { buildHistory, HISTORY_LIMIT, isEmptyVersion } from "../../core/cib/history.js";
import { compareVersions, type Revision, type RevisionVersion } from "../../core/cib/revision.js";
import { revision as revisionCodec } from "../../wire/codecs/revision.js";
import { shareStructure } from "../workers/delta.js";
import { AppendedFile } from "./appended-file.js";
import { formatLine, type Line, splitLines } from "./checked-line.js";
import { readOrSetAside, replaceFile } from "./durable-file.js";
import { checkOwner, type Owner, StateRefused } from "./state-refused.js";

const headerSchema = z.object({ history: z.object({ cluster: z.string(), node: z.string() }) });

/** A kept revision, as it is on disk. */
interface Entry {
  readonly version: RevisionVersion;
  readonly bytes: Buffer;
}

/** One for each line after the header, so that compaction can copy lines without parsing them. */
interface IndexEntry {
  readonly version: RevisionVersion;
  readonly length: number;
}

export interface FoundHistory {
  /** Oldest first, as many as are kept. */
  readonly revisions: readonly Revision[];
  readonly missing: boolean;
  /** What is wrong with it, for people; nothing was changed yet. */
  readonly damage: readonly string[];
  /** Makes the file good again and opens it. */
  readonly open: () => Promise<HistoryFile>;
}

export class HistoryFile {
  private constructor(
    private readonly path: string,
    private readonly header: Buffer,
    private file: AppendedFile,
    private index: readonly IndexEntry[],
    private rewriteAt = 2 * HISTORY_LIMIT,
  ) {}

  /** Throws StateRefused when it cannot be read, or is of another node. */
  static async find(path: string, owner: Owner): Promise<FoundHistory> {
    const { content, damage: replaced } = await readOrSetAside(path);
    const { lines, tornBytes } = splitLines(content ?? Buffer.alloc(0));
    const header = formatHeader(owner);
    const begins = readHeader(path, owner, lines);
    let previous: Revision | undefined;
    const entries = lines.slice(begins ? 1 : 0).map((line) => {
      previous = shareStructure(previous, readRevision(line.record));
      return { line, revision: previous };
    });
    for (const { line, revision } of entries) if (!revision) refuseNewerFormat(path, line);
    const revisions = entries.flatMap(({ revision }) => revision ?? []);
    const damage = [
      ...(replaced ? [replaced] : []),
      ...(content && !begins ? [`${path} does not begin as it was written`] : []),
      ...entries.filter(({ revision }) => !revision).map(({ line }) => `${path} is damaged at byte ${line.at}`),
    ];
    const good = entries.flatMap(({ line, revision }) =>
      revision ? { version: revision.version, bytes: line.bytes } : [],
    );
    const open = async () => {
      const whole = content && damage.length === 0;
      const repaired = Buffer.concat([header, ...good.map(({ bytes }) => bytes)]);
      if (!whole) await makeAnew(path, repaired, content !== undefined);
      const file = await AppendedFile.open(path, whole ? content.length - tornBytes : repaired.length);
      return new HistoryFile(path, header, file, indexOf(good));
    };
    const kept = buildHistory(revisions).filter(({ version }) => !isEmptyVersion(version));
    return { revisions: kept, missing: content === undefined && !replaced, damage, open };
  }

  /** One call at a time; all of them with one sync. Rejects when they are not on disk. */
  async append(revisions: readonly Revision[]): Promise<void> {
    const entries = revisions.map((revision) => ({ version: revision.version, bytes: formatRevision(revision) }));
    await this.file.append(Buffer.concat(entries.map(({ bytes }) => bytes)));
    this.index = [...this.index, ...indexOf(entries)];
  }

  /** Large enough to be written anew? */
  get isLong(): boolean {
    return this.index.length >= this.rewriteAt;
  }

  /** Rejects when that cannot be done now; then everything is as it was, and it is tried again some revisions later. */
  async shorten(): Promise<void> {
    this.rewriteAt = this.index.length + HISTORY_LIMIT / 2;
    const content = await readFile(this.path);
    const expectedBytes = this.index.reduce((sum, { length }) => sum + length, this.header.length);
    if (content.length < expectedBytes) throw new Error(`${this.path} was truncated by another program`);
    const kept = newestEntries(content.subarray(this.header.length), this.index);
    const shorter = Buffer.concat([this.header, ...kept.map(({ bytes }) => bytes)]);
    await replaceFile(this.path, shorter);
    const before = this.file;
    this.file = await AppendedFile.open(this.path, shorter.length);
    this.index = indexOf(kept);
    this.rewriteAt = 2 * HISTORY_LIMIT;
    await before.close();
  }

  async close(): Promise<void> {
    await this.file.close();
  }
}

/** The damaged one keeps its bytes under another name, which needs no space on a full disk. */
async function makeAnew(path: string, content: Buffer, keep: boolean): Promise<void> {
  if (keep) await link(path, `${path}.${Date.now()}.corrupt`);
  await replaceFile(path, content);
}

function indexOf(entries: readonly Entry[]): readonly IndexEntry[] {
  return entries.map(({ version, bytes }) => ({ version, length: bytes.length }));
}

/** Each version once, where it came last; the newest of them. */
function newestEntries(lines: Buffer, index: readonly IndexEntry[]): readonly Entry[] {
  const byVersion = new Map<string, Entry>();
  let offset = 0;
  for (const { version, length } of index) {
    byVersion.set(`${version.epoch}.${version.number}`, { version, bytes: lines.subarray(offset, offset + length) });
    offset += length;
  }
  return [...byVersion.values()].sort((a, b) => compareVersions(a.version, b.version)).slice(-HISTORY_LIMIT);
}

function formatHeader(owner: Owner): Buffer {
  return Buffer.from(formatLine({ history: { cluster: owner.cluster, node: owner.node } }));
}

function readHeader(path: string, owner: Owner, [first]: readonly Line[]): boolean {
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

/** Shaped as on the wire and checked in the same way: a later version's record is refused, not misread. */
function readRevision(record: unknown): Revision | undefined {
  if (!isRevisionRecord(record)) return undefined;
  try {
    const read = revisionCodec.fromWire(record.revision);
    return (read.featureLevel ?? BASE_FEATURE_LEVEL) <= supportedLevel() ? read : undefined;
  } catch {
    return undefined;
  }
}

/** An unreadable revision with a valid checksum is not damage. Discarding it would lose an acknowledged change. */
function refuseNewerFormat(path: string, { record, at }: Line): void {
  if (!isRevisionRecord(record)) return;
  throw new StateRefused(
    `${path}: the revision at byte ${at} was written by a newer version of Quorate. Install that version again. ` +
      "To downgrade, remove the newer features from the configuration on another node, then move this state " +
      "directory away; the node will fetch the configuration from its peers",
  );
}
