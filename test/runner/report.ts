/** Prints a short report of a run: details of failures, flaky files, reasons for skips, and the counts. */
import type { Failure, Outcome } from "./outcome.js";
import { isLabTest } from "./suites.js";
import type { FileUsage } from "./usage.js";

/** Only tests use mock timers. */
const EXPECTED_WARNING = /^ExperimentalWarning: The MockTimers API/;

const SLOWEST_FILES = 10;

export class Report {
  private passed = 0;
  private readonly failures: string[] = [];
  private readonly skipReasons: string[] = [];
  /** The failures in the first run of each file that passed in its rerun. */
  private readonly flakyFiles = new Map<string, readonly Failure[]>();

  constructor(
    private readonly print: (line: string) => void,
    private readonly failOnFlaky: boolean,
  ) {}

  get succeeded(): boolean {
    return this.failures.length === 0 && this.passed + this.skipReasons.length > 0;
  }

  add({ passed, failures, skips }: Outcome): void {
    this.passed += passed;
    this.failures.push(...failures.map(({ title }) => title));
    this.skipReasons.push(...skips.map(({ reason }) => reason));
  }

  /** Counts a file that failed, and then ran once more. */
  addRerun(path: string, first: Outcome, second: Outcome): void {
    const hasNewSkip = second.skips.some((skip) => !first.skips.some(({ title }) => title === skip.title));
    if (second.failures.length > 0) {
      this.add(second);
    } else if (second.passed === 0 || hasNewSkip) {
      // The rerun may have skipped the test that failed.
      this.add(first);
    } else {
      this.add(second);
      this.flakyFiles.set(path, first.failures);
      if (this.failOnFlaky) this.failures.push(`${path}: flaky`);
    }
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

  printFailure({ title, details }: Failure): void {
    this.print([`FAIL ${title}`, ...details].join("\n  "));
  }

  printProgress(endedFiles: number, allFiles: number, elapsedMs: number): void {
    const failed = this.failures.length > 0 ? `, ${this.failures.length} tests failed` : "";
    this.print(`${Math.round(elapsedMs / 1000)} s: ${endedFiles} of ${allFiles} files done${failed}`);
  }

  /** Prints the slowest files and the totals. `cpuMs` is the CPU time of the whole run. */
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
    this.printFlakyFiles();
    for (const failure of failures) print(`failed: ${failure}`);
    print(`# cpu_ms ${cpuMs}`);
    print(`# duration_ms ${Math.round(elapsedMs)}`);
    print(`# flaky ${this.flakyFiles.size}`);
    print(`# tests ${passed + failures.length + skipReasons.length}`);
    print(`# pass ${passed}`);
    print(`# fail ${failures.length}`);
    print(`# skipped ${skipReasons.length}`);
  }

  private printFlakyFiles(): void {
    for (const [path, failures] of this.flakyFiles) {
      const output = failures.flatMap(({ title, details }) => [title, ...details]);
      this.print([`FLAKY ${path} failed, and then passed alone. Its first output:`, ...output].join("\n  "));
    }
  }
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(5)} s`;
}
