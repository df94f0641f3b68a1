/**
 * The line format of the state files: a checksum and one JSON record, as in `9f86d081884c7d65 {"epoch":7}`.
 *
 * The format is human-readable and reveals torn or corrupt lines. JSON escapes newlines, so a record never contains
 * one.
 */
import { createHash } from "node:crypto";
import { unlessThrown } from "../../core/model/invariant.js";

const CHECKSUM_DIGITS = 16;
const NEWLINE = 0x0a;

export function formatLine(record: object): string {
  const json = JSON.stringify(record);
  return `${checksum(json)} ${json}\n`;
}

/** Parses a line without its newline. Returns undefined if the checksum or the JSON is invalid. */
export function parseLine(line: string): unknown {
  const json = line.slice(CHECKSUM_DIGITS + 1);
  if (json === "" || line.slice(0, CHECKSUM_DIGITS + 1) !== `${checksum(json)} `) return undefined;
  return unlessThrown(() => JSON.parse(json));
}

export interface Line {
  /** Undefined if the line is corrupt. */
  readonly record: unknown;
  /** The offset of the line in the file. */
  readonly offset: number;
  /** Includes the newline. */
  readonly bytes: Buffer;
}

/** Returns all complete lines, valid or not. `tornBytes` counts the bytes after the last newline. */
export function splitLines(content: Buffer): { readonly lines: readonly Line[]; readonly tornBytes: number } {
  const lines: Line[] = [];
  let offset = 0;
  for (let end = content.indexOf(NEWLINE); end >= 0; end = content.indexOf(NEWLINE, offset)) {
    lines.push({
      record: parseLine(content.toString("utf8", offset, end)),
      offset,
      bytes: content.subarray(offset, end + 1),
    });
    offset = end + 1;
  }
  return { lines, tornBytes: content.length - offset };
}

function checksum(json: string): string {
  return createHash("sha256").update(json).digest("hex").slice(0, CHECKSUM_DIGITS);
}
