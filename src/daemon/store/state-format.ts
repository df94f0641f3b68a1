/**
 * The format version of the state directories of nodes and witnesses. The first record of each file states it, except
 * in the files of pre-release builds. A damaged or missing file is no evidence of either, and is left to its reader.
 *
 * Never: a directory in another format is changed in any way. Check it before taking the lock or fixing permissions.
 */
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { parseLine } from "./checksummed-line.js";

export const STATE_FORMAT = 1;

/** Covers both copies of a `TwoCopyFile`, and the header of the history. */
const HEAD_BYTES = 8192;

export class StateFormatError extends Error {
  override readonly name = "StateFormatError";
}

/** Throws StateFormatError if the directory of a node is in another format. Only reads. */
export async function checkNodeStateFormat(directory: string): Promise<void> {
  const advice =
    "With that build, save the configuration (`crm configure save FILE`) and stop all nodes. Then move this directory " +
    "away on every node, start this version, and run `crm configure load replace FILE`";
  for (const name of ["epoch", "incarnation", "history"]) {
    const lines = (await readHead(join(directory, name)).catch(() => "")).split("\n");
    const records = lines.map((line) => parseLine(line.trim()));
    for (const record of records)
      if (name !== "history" || isHistoryHeader(record)) checkFormat(directory, record, advice);
  }
}

/** Throws StateFormatError if the directory of a witness is in another format. Only reads. */
export async function checkWitnessStateFormat(directory: string): Promise<void> {
  const advice =
    "Stop the clusters that use this witness, move this directory away, and install each cluster's current key " +
    "(`quorated --witness-key`)";
  for (const name of ["revisions.json", "keys.json"]) {
    const reading = readFile(join(directory, name), "utf8").then(JSON.parse);
    checkFormat(directory, await reading.catch(() => undefined), advice);
  }
}

function checkFormat(directory: string, record: unknown, advice: string): void {
  if (typeof record !== "object" || record === null) return;
  const { format } = record as { readonly format?: unknown };
  if (format === STATE_FORMAT) return;
  throw new StateFormatError(
    typeof format === "number"
      ? `${directory} was written by a newer version of Quorate (format ${format}). Install that version again`
      : `${directory} was written by a pre-release build of Quorate, which this version cannot read. Nothing was ` +
          `changed. ${advice}. See "From a pre-release build" in docs/runbooks/upgrade.md`,
  );
}

function isHistoryHeader(record: unknown): boolean {
  return typeof record === "object" && record !== null && "history" in record;
}

async function readHead(path: string): Promise<string> {
  const file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0).finally(() => file.close());
  return buffer.toString("utf8", 0, bytesRead);
}
