/** Measures what each test file costs. The processes of a run append to one log, which the runner reads. */
import { appendFileSync, readFileSync } from "node:fs";

/** The environment variable with the path of the log. */
export const USAGE_LOG = "QUORATE_TEST_USAGE_LOG";

/** The unit of the times in /proc/PID/stat, `USER_HZ`, which is 100 on all of Linux's current architectures. */
const TICK_MS = 10;

export interface FileUsage {
  readonly file: string;
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

/**
 * Returns the user and system time of this process and of the descendants that have been waited for. See
 * proc_pid_stat(5).
 */
export function usedCpuMs(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fieldsFromState = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fieldsFromState.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MS, 0);
}

const log = process.env[USAGE_LOG];
// A lab test starts itself again in new namespaces. Only the outer process records the file.
delete process.env[USAGE_LOG];
let recorded = { cpuMs: 0, elapsedMs: 0 };

/** Charges `file` with what this process has used since it last recorded a file. */
export function recordUsage(file: string): void {
  if (log === undefined) return;
  const now = { cpuMs: usedCpuMs(), elapsedMs: performance.now() };
  const usage: FileUsage = { file, cpuMs: now.cpuMs - recorded.cpuMs, elapsedMs: now.elapsedMs - recorded.elapsedMs };
  appendFileSync(log, `${JSON.stringify(usage)}\n`);
  recorded = now;
}

/** Returns one entry for each file that has ended. */
export function readUsage(path: string): FileUsage[] {
  const lines = readFileSync(path, { encoding: "utf8", flag: "a+" }).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}
