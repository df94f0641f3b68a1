/** Turns node:test events into a short report: details of failures, reasons for skips, and the counts. */
import type { TestEvent } from "node:test/reporters";
import { isLabTest, sourcePath } from "./suites.js";
import type { FileUsage } from "./usage.js";

/** Skips that installing the suite's packages cannot avoid. Under CI any other skip is a failure. */
const EXPECTED_SKIPS = [
  /^optional: /,
  /^this kernel /,
  /^real-time scheduling is not permitted/,
  /^loop devices need/,
  /^other users cannot run this checkout/,
  /^this Node\.js cannot be packaged/,
  ...(process.getuid?.() === 0 ? [] : [/\broot\b/]),
];

/** Only tests use mock timers. */
const EXPECTED_WARNING = /^ExperimentalWarning: The MockTimers API/;

/** The name of the test with which shared-process.ts waits for a file. It is not counted. */
export const END_OF_FILE = "end of file";

const SLOWEST_FILES = 10;
const MAX_DETAIL_LINES = 60;
const MAX_OUTPUT_CHARS = 3000;

type Result = Extract<TestEvent, { type: "test:fail" | "test:pass" }>["data"];

export class Report {
  private passed = 0;
  private readonly failures: string[] = [];
  private readonly skipReasons: string[] = [];
  /** The end of each file's output, which is the only explanation when its process crashes. */
  private readonly outputs = new Map<string, string>();

  constructor(
    private readonly print: (line: string) => void,
    private readonly failOnUnexpectedSkip: boolean,
  ) {}

  get succeeded(): boolean {
    return this.failures.length === 0 && this.passed + this.skipReasons.length > 0;
  }

  add({ type, data }: TestEvent): void {
    if (type === "test:stdout" || type === "test:stderr") this.addOutput(sourceOf(data), data.message);
    if (type === "test:diagnostic") this.addOutput(sourceOf(data), `${data.message}\n`);
    if (type !== "test:pass" && type !== "test:fail") return;
    if (type === "test:fail") this.addError(data, data.details.error);
    else if (data.skip !== undefined) this.addSkip(data);
    else if (data.details.type !== "suite" && data.name !== END_OF_FILE) this.passed++;
  }

  /** Fails the run if Node.js has warned. `log` is the content of the file given to `--redirect-warnings`. */
  addWarnings(log: string): void {
    const warnings = log.split(/^(?=\(node:\d+\) )/m).map((text) => text.replace(/^\S+ /, "").trim());
    for (const warning of new Set(warnings)) {
      if (warning === "" || EXPECTED_WARNING.test(warning)) continue;
      this.failures.push(`process warning: ${warning.split("\n")[0]}`);
      this.print(`FAIL process warning: ${warning}`);
    }
  }

  printProgress(endedFiles: number, allFiles: number, elapsedMs: number): void {
    const failed = this.failures.length > 0 ? `, ${this.failures.length} tests failed` : "";
    this.print(`${Math.round(elapsedMs / 1000)} s: ${endedFiles} of ${allFiles} files done${failed}`);
  }

  /** `cpuMs` is the CPU time of the whole run. */
  printSummary(files: readonly FileUsage[], cpuMs: number, elapsedMs: number): void {
    const { passed, failures, skipReasons, print } = this;
    for (const { file, cpuMs } of files.toSorted((a, b) => b.cpuMs - a.cpuMs).slice(0, SLOWEST_FILES))
      print(`slowest: ${formatSeconds(cpuMs)} CPU ${file}`);
    // A lab mostly waits, so its cost is the time for which it keeps the next lab from starting.
    const labs = files.filter(({ file }) => isLabTest(file));
    for (const { file, elapsedMs } of labs.sort((a, b) => b.elapsedMs - a.elapsedMs).slice(0, SLOWEST_FILES))
      print(`longest lab: ${formatSeconds(elapsedMs)} elapsed ${file}`);
    for (const reason of new Set(skipReasons)) {
      print(`skipped (${skipReasons.filter((each) => each === reason).length}): ${reason}`);
    }
    for (const failure of failures) print(`failed: ${failure}`);
    print(`# cpu_ms ${cpuMs}`);
    print(`# duration_ms ${Math.round(elapsedMs)}`);
    print(`# tests ${passed + failures.length + skipReasons.length}`);
    print(`# pass ${passed}`);
    print(`# fail ${failures.length}`);
    print(`# skipped ${skipReasons.length}`);
  }

  private addOutput(file: string, text: string): void {
    this.outputs.set(file, `${this.outputs.get(file) ?? ""}${text}`.slice(-MAX_OUTPUT_CHARS));
  }

  private addSkip(result: Result): void {
    const reason = typeof result.skip === "string" ? result.skip : "no reason given";
    if (!this.failOnUnexpectedSkip || EXPECTED_SKIPS.some((each) => each.test(reason))) this.skipReasons.push(reason);
    else this.addFailure(result, `unexpected skip under CI: ${reason}`);
  }

  private addError(result: Result, error: Error & { failureType?: string }): void {
    // The failed subtests have already been reported.
    if (error.failureType === "subtestsFailed" && this.failures.length > 0) return;
    this.addFailure(result, formatError(error.cause ?? error));
  }

  private addFailure(result: Result, details: string): void {
    const file = sourceOf(result);
    const title = `${file}: ${result.name}`;
    const lines = details.split("\n").filter((line) => !/^\s+at .*\bnode:/.test(line));
    const output = this.outputs.get(file)?.split("\n") ?? [];
    this.outputs.delete(file);
    this.failures.push(title);
    this.print([`FAIL ${title}`, ...lines.slice(0, MAX_DETAIL_LINES), ...output].join("\n  "));
  }
}

/** Includes the causes: fast-check keeps the failed assertion there. */
function formatError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const text = error.stack ?? error.message;
  return error.cause === undefined ? text : `${text}\ncaused by: ${formatError(error.cause)}`;
}

function sourceOf({ file }: { readonly file?: string | undefined }): string {
  return file ? sourcePath(file.replace(/^file:\/\//, "")) : "unknown file";
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(5)} s`;
}
