/**
 * The daemon's log: JSON lines on standard error, or text if that is the systemd journal, written asynchronously.
 *
 * A slow or absent reader must not block a cluster node, so lines are buffered up to a limit and then dropped. Events
 * that anyone on the network can trigger go through `RateLimitedLog`.
 */

import { type DestinationStream, type Logger, pino } from "pino";
import { obscureUrlPasswords } from "../core/cib/secrets/url-secrets.js";
import { unlessThrown } from "../core/model/invariant.js";
import { printable } from "../core/model/printable.js";
import { isJournal, toJournalLines } from "./system/journald.js";

export type { Logger } from "pino";

/** The part of a logger that worker processes have (workers/worker-process.ts). */
export type WorkerLogger = Pick<Logger, "debug" | "info" | "warn" | "error">;

const MAX_WAITING_BYTES = 4 * 1024 * 1024;
const MIN_INTERVAL_MS = 1000;
const MAX_SUBJECTS = 1000;
/** The maximum number of lines per interval, across all subjects. */
const MAX_LINES = 20;

export interface Log {
  readonly logger: Logger;
  /** Writes buffered lines synchronously. Call before exiting. */
  readonly flush: () => void;
}

export function openLog(level: string, base: Readonly<Record<string, string>>): Log {
  const destination = pino.destination({ dest: 2, sync: false, maxLength: MAX_WAITING_BYTES });
  // A closed standard error must not stop the node.
  destination.on("error", () => undefined);
  // JSON leaves some control characters as they are.
  const format = isJournal(2) ? toJournalLines : (record: string) => `${printable(record.trimEnd())}\n`;
  const output = { write: (record: string) => destination.write(format(record)) };
  // There is nowhere to report an error of the flush.
  return { logger: createLogger(level, base, output), flush: () => unlessThrown(() => destination.flushSync()) };
}

export function createLogger(
  level: string,
  base: Readonly<Record<string, string>>,
  destination: DestinationStream,
): Logger {
  const formatters = { level: (label: string) => ({ level: label }) };
  const output = { write: (record: string) => destination.write(withoutUrlPasswords(record)) };
  return pino({ level, base, formatters, timestamp: pino.stdTimeFunctions.isoTime }, output);
}

/** Masks each string by itself, so that the record stays valid JSON. */
function withoutUrlPasswords(record: string): string {
  if (!record.includes("://")) return record;
  const mask = (_key: string, value: unknown) => (typeof value === "string" ? obscureUrlPasswords(value) : value);
  return `${JSON.stringify(JSON.parse(record), mask)}\n`;
}

interface Subject {
  readonly lastMs: number;
  readonly suppressed: number;
}

/**
 * Logs at most one line per second and subject, with the number of suppressed lines. The total rate is limited too,
 * because subjects include source addresses, which can be spoofed.
 */
export class RateLimitedLog {
  private readonly subjects = new Map<string, Subject>();
  private intervalStartedAt = Number.NEGATIVE_INFINITY;
  private linesInInterval = 0;
  private droppedLines = 0;

  constructor(
    private readonly logger: Logger,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  /**
   * Logs a warning, unless the rate limit suppresses it. `subject` identifies repetitions, typically by reason and
   * source address.
   */
  warn(subject: string, fields: Readonly<Record<string, unknown>>, text: string): void {
    const previous = this.subjects.get(subject);
    const now = this.nowMs();
    if (previous && now - previous.lastMs < MIN_INTERVAL_MS) {
      this.subjects.set(subject, { ...previous, suppressed: previous.suppressed + 1 });
      return;
    }
    if (!this.mayWrite(now)) return;
    if (this.subjects.size >= MAX_SUBJECTS) this.subjects.clear();
    this.subjects.set(subject, { lastMs: now, suppressed: 0 });
    const suppressed = previous?.suppressed ? { suppressed: previous.suppressed } : {};
    const others = this.droppedLines > 0 ? { othersSuppressed: this.droppedLines } : {};
    this.droppedLines = 0;
    this.logger.warn({ ...fields, ...suppressed, ...others }, text);
  }

  private mayWrite(now: number): boolean {
    if (now - this.intervalStartedAt >= MIN_INTERVAL_MS) {
      this.intervalStartedAt = now;
      this.linesInInterval = 0;
    }
    this.linesInInterval += 1;
    if (this.linesInInterval > MAX_LINES) this.droppedLines += 1;
    return this.linesInInterval <= MAX_LINES;
  }
}
