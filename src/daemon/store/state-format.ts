/**
 * The format version of the state directories of nodes and witnesses. The first record of each file states it. A
 * damaged or missing file is left to its reader.
 *
 * Never: a directory in another format is changed in any way. Check it before taking the lock or fixing permissions.
 */
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { isObject } from "../../core/model/records.js";
import { ensurePrivateDirectory } from "../system/private-directory.js";
import { parseLine } from "./checksummed-line.js";

export const STATE_FORMAT = 1;

/** Covers both copies of a `TwoCopyFile`, and the header of the history. */
const HEAD_BYTES = 8192;

export class StateFormatError extends Error {
  override readonly name = "StateFormatError";
}

/** Throws StateFormatError if the directory of a node is in another format. Only reads. */
export async function checkNodeStateFormat(directory: string): Promise<void> {
  for (const name of ["epoch", "incarnation", "history"]) {
    const lines = (await readHead(join(directory, name)).catch(() => "")).split("\n");
    const records = lines.map((line) => parseLine(line.trim()));
    for (const record of records)
      if (name !== "history" || (isObject(record) && "history" in record)) checkFormat(directory, record);
  }
}

/** Creates the directory of a node, or makes it private. Throws like `checkNodeStateFormat`. */
export async function prepareStateDirectory(directory: string): Promise<void> {
  await checkNodeStateFormat(directory);
  await ensurePrivateDirectory(directory, 0o750);
}

/** Throws StateFormatError if the directory of a witness is in another format. Only reads. */
export async function checkWitnessStateFormat(directory: string): Promise<void> {
  for (const name of ["revisions.json", "keys.json"]) {
    const reading = readFile(join(directory, name), "utf8").then(JSON.parse);
    checkFormat(directory, await reading.catch(() => undefined));
  }
}

function checkFormat(directory: string, record: unknown): void {
  if (!isObject(record) || record.format === STATE_FORMAT) return;
  throw new StateFormatError(
    typeof record.format === "number"
      ? `${directory} was written by a newer version of Quorate (format ${record.format}). Install that version again`
      : `${directory} has an unknown format. Nothing was changed: move it away, or choose another state directory`,
  );
}

async function readHead(path: string): Promise<string> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  return buffer.toString("utf8", 0, bytesRead);
}
