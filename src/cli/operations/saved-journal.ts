/** Reads the journal saved by `crm report`, for `crm -H REPORT history`. */

import { spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseJournal } from "../../client/saved-json.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { failingAs } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

export const JOURNAL_FILE = "entries.json";
const MAX_BYTES = 256 * 1024 * 1024;

/** Reads the journal from a report archive or directory. Throws CommandError. */
export function readReportJournal(source: string): readonly JournalEntry[] {
  return failingAs(ExitCode.noInput, `cannot read the journal from the report ${source}`, () => {
    const isDirectory = statSync(source).isDirectory();
    return parseJournal(isDirectory ? readFileSync(join(source, JOURNAL_FILE), "utf8") : extractJournal(source));
  });
}

function extractJournal(archive: string): string {
  const args = ["-xzOf", archive, "--wildcards", `*/${JOURNAL_FILE}`];
  const { status, stdout, stderr, error } = spawnSync("tar", args, { encoding: "utf8", maxBuffer: MAX_BYTES });
  if (status !== 0) throw error ?? new Error(stderr.trim().replace(/\n.*/s, ""));
  return stdout;
}
