/** Log lines for the systemd journal: text with a syslog priority prefix (sd-daemon(3)). */

import { fstatSync } from "node:fs";
import { printable } from "../../core/model/printable.js";

const PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, info: 6, debug: 7, trace: 7 };
/** The journal has the time and the host, and `machine` repeats the start of `event`. */
const REDUNDANT_FIELDS: ReadonlySet<string> = new Set(["time", "node", "machine"]);

/**
 * Returns whether the descriptor is connected to journald. JOURNAL_STREAM is inherited even if the descriptor was
 * redirected, so it is compared (systemd.exec(5)).
 */
export function isJournal(fd: number): boolean {
  if (!process.env.JOURNAL_STREAM) return false;
  const { dev, ino } = fstatSync(fd, { bigint: true });
  return process.env.JOURNAL_STREAM === `${dev}:${ino}`;
}

/** Converts a JSON log record. A message is one line, so that an agent's output cannot forge another entry. */
export function toJournalLines(record: string): string {
  const { level, msg = "", err, ...fields } = JSON.parse(record);
  const details = Object.entries(fields)
    .filter(([name]) => !REDUNDANT_FIELDS.has(name))
    .map(
      ([name, value]) => `${name}=${typeof value === "string" && /^\S+$/.test(value) ? value : JSON.stringify(value)}`,
    );
  const summary = details.length > 0 ? `${msg} [${details.join(" ")}]` : msg;
  const stack: readonly string[] = err ? String(err.stack ?? JSON.stringify(err)).split("\n") : [];
  return [summary, ...stack].map((line) => `<${PRIORITIES[level] ?? PRIORITIES.info}>${printable(line)}\n`).join("");
}
