/** The journal in a report that `crm report` made, for `crm -H REPORT history ...`: the past, looked at elsewhere. */
import { spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { legacyReason } from "../../client/saved-journal.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

export const JOURNAL_FILE = "entries.json";
const LARGEST_BYTES = 256 * 1024 * 1024;

/** Reads the journal from a report archive or directory. Throws CommandError. */
export function readReportJournal(source: string): readonly JournalEntry[] {
  try {
    const text = statSync(source).isDirectory() ? readFileSync(join(source, JOURNAL_FILE), "utf8") : unpacked(source);
    const entries: unknown = JSON.parse(text, upgradeReasons);
    if (Array.isArray(entries) && entries.every(isEntry)) return entries;
    throw new Error(`its ${JOURNAL_FILE} is no journal`);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.noInput, `${source} is no report of crm report: ${why}`);
  }
}

/** Reports of earlier versions hold scheduling reasons as objects. */
function upgradeReasons(key: string, value: unknown): unknown {
  if (key !== "because" || !Array.isArray(value)) return value;
  return value.map((reason) => {
    if (typeof reason === "string") return reason;
    const { kind, ...facts } = reason;
    return legacyReason(String(kind), facts);
  });
}

function unpacked(archive: string): string {
  const args = ["-xzOf", archive, "--wildcards", `*/${JOURNAL_FILE}`];
  const { status, stdout, stderr, error } = spawnSync("tar", args, { encoding: "utf8", maxBuffer: LARGEST_BYTES });
  if (status !== 0) throw error ?? new Error(stderr.trim().replace(/\n.*/s, ""));
  return stdout;
}

/** Whoever made it up could still break the display, and nothing else. */
function isEntry(entry: unknown): entry is JournalEntry {
  const { id, time, event } = Object(entry);
  return typeof id === "object" && typeof time === "number" && typeof event?.kind === "string";
}
