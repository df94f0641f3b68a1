/** Reads the state and the journal of a unit. The fields are those of systemd.journal-fields(7). */

import { setTimeout as delay } from "node:timers/promises";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import type { Excerpt } from "../../core/protocol/diagnosis.js";
import { ERROR_WORDS, excerptOf, MAX_LINES, quoteLine, readOutput } from "./quoting.js";
import { findMissingPrerequisites, readUnitProperties } from "./unit-properties.js";

const MAX_ENTRIES = 60;
const MAX_DEPENDENCIES = 2;
/** A recovery waits at most this long for the unit's error. */
const ERROR_WAIT_MS: Millis = 250;
/** Leaves room in an exit reason for what systemd says. */
const MAX_ERROR_LENGTH = 180;
/** Entries this close to a failure belong to it, even if they are from another run of the program. */
const INCIDENT_MARGIN_MS: Millis = 10_000;
/** A program that has run for weeks has logged other incidents too. */
const MAX_LEAD_MS: Millis = 600_000;
const FIELDS = "MESSAGE,_PID,_SYSTEMD_INVOCATION_ID,INVOCATION_ID,EXIT_CODE";

export interface LogEntry {
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly message: string;
  readonly isFromSystemd: boolean;
  /** Identifies one start of the unit. */
  readonly invocation: string;
  /** systemd reports how the program has ended. */
  readonly isExit: boolean;
  /** systemd reports that a signal has ended the program. */
  readonly wasKilled: boolean;
}

/**
 * Returns the latest matching journal entries of this boot, oldest first. `matches` must use only fields that journald
 * sets itself, because any user can write the others.
 */
async function readJournal(matches: readonly string[]): Promise<LogEntry[]> {
  const options = ["--boot", "--quiet", `--lines=${MAX_ENTRIES}`, "--output=json", `--output-fields=${FIELDS}`];
  // Only in reverse do all versions of journalctl count the lines back from --until.
  return parseJournal(await readOutput("journalctl", [...options, "--reverse", ...matches])).reverse();
}

/** Parses the output of `journalctl --output=json`. Skips lines that are cut off, and entries without a message. */
export function parseJournal(output: string): LogEntry[] {
  return output.split("\n").flatMap((line) => {
    const fields: Readonly<Record<string, unknown>> = unlessThrown(() => JSON.parse(line)) ?? {};
    // A message with control characters is a list of bytes. One of over 4096 bytes is null.
    const message = Array.isArray(fields.MESSAGE) ? Buffer.from(fields.MESSAGE).toString() : fields.MESSAGE;
    if (typeof message !== "string") return [];
    const isFromSystemd = fields._PID === "1";
    return {
      time: Number(fields.__REALTIME_TIMESTAMP) / 1000,
      message,
      isFromSystemd,
      invocation: String(fields._SYSTEMD_INVOCATION_ID ?? fields.INVOCATION_ID ?? ""),
      isExit: isFromSystemd && fields.EXIT_CODE !== undefined,
      wasKilled: isFromSystemd && fields.EXIT_CODE === "killed",
    };
  });
}

/** Returns the line of the program's latest run that most likely says why it has ended. A killed program has none. */
export function selectError(entries: readonly LogEntry[]): string | undefined {
  const invocation = entries.findLast((entry) => !entry.isFromSystemd)?.invocation;
  const run = entries.filter((entry) => entry.invocation === invocation);
  if (run.some(({ wasKilled }) => wasKilled)) return undefined;
  // Indented lines are stack traces.
  const own = run.filter(({ isFromSystemd, message }) => !isFromSystemd && /^\S/.test(message));
  const messages = own.slice(-MAX_LINES).map(({ message }) => message);
  return messages.find((message) => ERROR_WORDS.test(message)) ?? messages.at(-1);
}

/**
 * Returns the error that the unit's program has logged at or after `since` (milliseconds since 1970). Never rejects.
 */
export async function readUnitError(type: string, since: number): Promise<string | undefined> {
  const unit = unitName(type);
  if (unit === undefined || !isSystemdRunning()) return undefined;
  const reading = readJournal([`--unit=${unit}`, `--since=@${Math.floor(since / 1000)}`]).catch(() => []);
  const error = selectError(await Promise.race([reading, delay(ERROR_WAIT_MS, [], { ref: false })]));
  if (error === undefined) return undefined;
  const line = quoteLine(error);
  // The core masks secrets later, and would not recognize one that is cut in two.
  return line.length <= MAX_ERROR_LENGTH ? line : line.slice(0, MAX_ERROR_LENGTH).replace(/\S*$/, "…");
}

/**
 * Returns the last distinct messages, each with its time. Restarts and stack traces would push the program's error out
 * of view, so the key entries are always included.
 */
export function formatEntries(entries: readonly LogEntry[]): string[] {
  const distinct = entries.filter((entry) => entry === entries.findLast(({ message }) => message === entry.message));
  const chosen = [...new Set([...selectKeyEntries(entries), ...distinct.reverse()])].slice(0, MAX_LINES);
  return entries.filter((entry) => chosen.includes(entry)).map(formatEntry);
}

function formatEntry({ time, message }: LogEntry): string {
  const date = new Date(time).toString().slice(4, 24);
  return `${date.replace(/ \d{4}/, "")} ${message}`;
}

/** Returns the entries that are likely to say why the program has failed, the most likely first. */
export function selectKeyEntries(entries: readonly LogEntry[]): LogEntry[] {
  const exit = entries.findLast(({ isExit }) => isExit);
  // If systemd has restarted the program, the latest run is not the one that failed.
  const failedRun = exit ? entries.filter(({ invocation }) => invocation === exit.invocation) : entries;
  const lastComplaint = failedRun.findLast(
    ({ isFromSystemd, message }) => !isFromSystemd && /^\S/.test(message) && ERROR_WORDS.test(message),
  );
  const latestError = selectError(entries);
  const isStillFailing = ERROR_WORDS.test(latestError ?? "");
  const messages = [
    isStillFailing && latestError,
    selectError(failedRun),
    lastComplaint?.message,
    exit?.message,
    latestError,
  ];
  return [...new Set(messages)].flatMap((each) => entries.findLast(({ message }) => message === each) ?? []);
}

/** Drops the entries of earlier incidents. Keeps the run that was the latest at `failedAt`, and what followed it. */
export function selectIncident(entries: readonly LogEntry[], failedAt = Number.POSITIVE_INFINITY): readonly LogEntry[] {
  const last = entries.findLast(({ time, invocation }) => time <= failedAt && invocation !== "");
  if (!last) return entries;
  return entries.filter(
    ({ time, invocation }) => last.time - time <= (invocation === last.invocation ? MAX_LEAD_MS : INCIDENT_MARGIN_MS),
  );
}

/** Returns the entries around `failedAt` (milliseconds since 1970), or else the latest ones. */
export async function journalExcerpt(source: string, matches: readonly string[], failedAt?: number): Promise<Excerpt> {
  // The next run may log so much that the failure would be out of view.
  const until = failedAt === undefined ? [] : [`--until=@${Math.ceil(failedAt / 1000)}`];
  const entries = readJournal([...until, ...matches]).then((all) => selectIncident(all, failedAt));
  const excerpt = await excerptOf(source, `journalctl -e ${shellLine(matches)}`, entries.then(formatEntries));
  return { ...excerpt, keyLines: selectKeyEntries(await entries.catch(() => [])).map(formatEntry) };
}

/**
 * Returns the state and the journal of a unit, what it lacks, and the journals of the failed units that it depends on.
 */
export async function unitExcerpts(type: string, failedAt?: number): Promise<Excerpt[]> {
  const unit = unitName(type);
  if (unit === undefined || !isSystemdRunning()) return [];
  const [properties, failed] = await Promise.all([readUnitProperties(unit), listFailedUnits()]);
  const needed = properties("Requires", "Requisite", "BindsTo", "Wants").flatMap((list) => list.split(" "));
  const [journal, missing, ...dependencies] = await Promise.all([
    journalExcerpt(`the journal of ${unit}`, ["-u", unit], failed.includes(unit) ? undefined : failedAt),
    findMissingPrerequisites(properties),
    ...failed
      .filter((each) => needed.includes(each))
      .slice(0, MAX_DEPENDENCIES)
      .map((each) => journalExcerpt(`the journal of ${each}, on which ${unit} depends`, ["-u", each])),
  ]);
  const state = [
    ...properties("ActiveState"),
    ...properties("FreezerState").filter((each) => each !== "running"),
    ...properties("LoadState", "UnitFileState"),
  ];
  const source = `${journal.source} (now ${state.join(", ") || "in an unknown state"})`;
  const lines = journal.lines.length > 0 ? journal.lines : ["no entries since the machine has booted"];
  return [
    { ...journal, source, lines },
    { source: `the settings of ${unit}`, lines: missing, command: `systemctl cat ${shellQuote(unit)}` },
    ...dependencies,
  ];
}

/** Returns the names of the failed units, or none if systemd does not answer. */
export async function listFailedUnits(): Promise<string[]> {
  if (!isSystemdRunning()) return [];
  const output = await readOutput("systemctl", ["--failed", "--plain", "--full", "--no-legend"]).catch(() => "");
  return output.match(/^\S+/gm) ?? [];
}
