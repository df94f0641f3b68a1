/**
 * A file with two copies of one small record. Each write overwrites the older copy in place.
 *
 * Each copy has its own block, so one write cannot damage both. Writing in place works on a full disk; otherwise the
 * node could not promise an epoch, and so could not join a new view. A failed write is retried in the same slot, so the
 * other copy stays valid until a newer one is synced.
 *
 * A record is much smaller than a sector and ends at a sector boundary, so a power failure cannot tear it. A bad
 * checksum therefore means corruption, possibly of the newer copy.
 */
import { rename } from "node:fs/promises";
import * as z from "zod/mini";
import { formatLine, parseLine } from "./checksummed-line.js";
import { overwrite, readStateFile, replaceFile } from "./durable-file.js";
import { STATE_FORMAT } from "./state-format.js";

const COPIES = 2;
/** The block size of most file systems. */
const COPY_BYTES = 4096;

const copySchema = z.looseObject({ sequence: z.int() });

export interface LoadedRecord {
  readonly file: TwoCopyFile;
  /** The newest valid copy. */
  readonly record?: object;
  readonly missing: boolean;
  /** A message that describes the corruption, if any. */
  readonly damage?: string;
}

interface Copy {
  readonly sequence: number;
  readonly record: object;
}

export class TwoCopyFile {
  private constructor(
    private readonly path: string,
    private sequence: number,
    /** The copy to overwrite next. Undefined if the file must be recreated. */
    private nextSlot: number | undefined,
    private damaged = false,
  ) {}

  /** Reads the file without changing it. A directory in its place is renamed. */
  static async open(path: string): Promise<LoadedRecord> {
    const { content, damage } = await readStateFile(path);
    if (!content) return { file: new TwoCopyFile(path, 0, undefined), missing: !damage, ...(damage ? { damage } : {}) };
    const copies = parseCopies(content);
    const valid = copies.flatMap((copy) => copy ?? []);
    const newest = valid.reduce<Copy | undefined>((a, b) => (a && a.sequence > b.sequence ? a : b), undefined);
    const isIntact = valid.length === COPIES && content.length === COPIES * COPY_BYTES;
    const nextSlot = isIntact ? copies.findIndex((copy) => copy !== newest) : undefined;
    const file = new TwoCopyFile(path, newest?.sequence ?? 0, nextSlot, !isIntact);
    const record = newest ? { record: newest.record } : {};
    return { file, missing: false, ...record, ...(isIntact ? {} : { damage: `${path} is damaged` }) };
  }

  /** Rejects if the record could not be synced. Calls must not overlap. A damaged file is kept as `*.corrupt`. */
  async write(record: object): Promise<void> {
    if (this.damaged) await rename(this.path, `${this.path}.${Date.now()}.corrupt`);
    this.damaged = false;
    const sequence = this.sequence + 1;
    const copy = formatLine({ format: STATE_FORMAT, sequence, ...record }).padStart(COPY_BYTES);
    if (this.nextSlot === undefined) await replaceFile(this.path, copy.repeat(COPIES));
    else await overwrite(this.path, copy, this.nextSlot * COPY_BYTES);
    this.sequence = sequence;
    this.nextSlot = ((this.nextSlot ?? 0) + 1) % COPIES;
  }
}

function parseCopies(content: Buffer): (Copy | undefined)[] {
  return Array.from({ length: COPIES }, (_, index) => {
    const text = content.toString("utf8", index * COPY_BYTES, (index + 1) * COPY_BYTES);
    const copy = copySchema.safeParse(parseLine(text.trim())).data;
    if (!copy) return undefined;
    const { format: _format, sequence, ...record } = copy;
    return { sequence, record };
  });
}
