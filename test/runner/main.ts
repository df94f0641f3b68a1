/** The test runner behind scripts/test.sh: `main.js SUITE [PATH...]`. Exits with 1 unless the run succeeded. */
import { setMaxListeners } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "node:test";
import { parseOrExit } from "../../lab/common/command-line.js";
import { parseOptions } from "./options.js";
import { Outcome } from "./outcome.js";
import { Report } from "./report.js";
import { RUN_DIRECTORY, violationLogPath } from "./run-directory.js";
import { SAMPLE_ONLY } from "./sample.js";
import { withStalls } from "./stalls.js";
import { allowsRerun, compiledPath, type Kind, sharesProcess, type TestFile } from "./suites.js";
import { readUsage, USAGE_LOG, usedCpuMs } from "./usage.js";

/** Only detects hangs. It starts with the file's process, so time spent in the queue does not count. */
const FILE_TIMEOUT_MS = 1_800_000;
/** A computation gets almost no CPU time while other tests use all cores. */
const COMPUTATION_TIMEOUT_MS = 7_200_000;
const CORES = availableParallelism();
/** Labs mostly wait for token timeouts. */
const CONCURRENT_LABS = Math.min(CORES + 1, 6);
/** The remaining files wait for processes and sockets for about half of their time. */
const CONCURRENT_FILES = Math.min(CORES + 1, 8);
const SHARED_PROCESS = new URL("./shared-process.js", import.meta.url);
/** The longest pauses of `--stall`, well below the token timeouts of ordinary labs and of timed ones. */
const MAX_STALL_MS = 1000;
const MAX_TIMED_STALL_MS = 100;

const { suite, isWholeSuite, files, repeat, stall } = parseOrExit(parseOptions);
const rounds = repeat ?? 1;
if (isWholeSuite && (suite === "fast" || suite === "full")) process.env[SAMPLE_ONLY] = "1";
const report = new Report(console.log, suite === "nightly" || isEnabled("TEST_FAIL_ON_FLAKY"));
/** The first outcome of each file that waits for its rerun. */
const pendingReruns = new Map<TestFile, Outcome>();

const directory = mkdtempSync(join(tmpdir(), "quorate-test-run-"));
const usageLog = join(directory, "usage.jsonl");
process.env[USAGE_LOG] = usageLog;
process.env[RUN_DIRECTORY] = directory;

// Collects the warnings of every Node.js process that inherits the environment, including daemons and commands.
const warningsFile = join(directory, "warnings.log");
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --trace-warnings --redirect-warnings="${warningsFile}"`;

// Node.js reads this bundle of certificates at every start, which triples the cost of a short command. Only the release
// tests download anything.
if (suite !== "release") delete process.env.NODE_EXTRA_CA_CERTS;

const interruption = new AbortController();
// node:test listens to both for each running file.
setMaxListeners(Number.POSITIVE_INFINITY, interruption.signal, process);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => interruption.abort());

function isEnabled(variable: string): boolean {
  return !["", "0", "false"].includes(process.env[variable] ?? "");
}

async function runProcess(script: string, kind: Kind): Promise<Outcome> {
  const timeout = kind === "computation" ? COMPUTATION_TIMEOUT_MS : FILE_TIMEOUT_MS;
  const { signal } = interruption;
  const outcome = new Outcome((failure) => report.printFailure(failure), isEnabled("CI"));
  if (signal.aborted) return outcome;
  for await (const event of run({ files: [script], timeout, signal })) {
    if (!signal.aborted) outcome.add(event);
  }
  return outcome;
}

async function runFile(file: TestFile): Promise<Outcome> {
  return withViolations(await runProcess(compiledPath(file.path), file.kind), [file]);
}

/** Moves the violations of safety that these files have logged to the outcome, and returns that. */
function withViolations(outcome: Outcome, ended: readonly TestFile[]): Outcome {
  for (const { path } of ended) {
    const log = violationLogPath(directory, path);
    outcome.addViolations(path, readFileSync(log, { encoding: "utf8", flag: "a+" }));
    rmSync(log);
  }
  return outcome;
}

function needsRerun(file: TestFile, { failures, violatedSafety }: Outcome): boolean {
  return failures.length > 0 && !violatedSafety && repeat === undefined && allowsRerun(file);
}

async function runFiles(selected: readonly TestFile[], concurrency: number): Promise<void> {
  // The workers share one iterator, so each takes the next file that has not started.
  const queue = selected.values();
  const work = async () => {
    for (const file of queue) {
      const outcome = await runFile(file);
      if (needsRerun(file, outcome)) pendingReruns.set(file, outcome);
      else report.add(outcome);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

function filesOfKind(...kinds: readonly Kind[]): TestFile[] {
  return files.filter(({ kind }) => kinds.includes(kind));
}

/** Runs the files that need a process of their own, and then the others in `concurrency` shared processes. */
async function runPool(selected: readonly TestFile[], concurrency: number): Promise<void> {
  await runFiles(
    selected.filter((file) => !sharesProcess(file)),
    concurrency,
  );
  const sharing = selected.filter(sharesProcess);
  const queue = mkdtempSync(join(directory, "queue-"));
  // node:test passes no arguments to a process, so they are part of its script.
  const script = join(queue, "shared-process.mjs");
  const args = JSON.stringify([queue, sharing.map(({ path }) => path)]);
  writeFileSync(script, `import { runQueue } from "${SHARED_PROCESS}";\nawait runQueue(...${args});\n`);
  const processes = sharing.slice(0, concurrency).map(({ kind }) => runProcess(script, kind));
  for (const outcome of await Promise.all(processes)) report.add(withViolations(outcome, sharing));
}

/**
 * Runs the labs, the unit and integration tests, and the computations at the same time. Each kind has a lower priority
 * than the one before it (environment.ts), and so uses the time in which that one waits.
 */
async function runUntimedFiles(): Promise<void> {
  await Promise.all([
    runFiles(filesOfKind("lab"), CONCURRENT_LABS),
    runPool(filesOfKind("unit", "integration"), CONCURRENT_FILES),
    runPool(filesOfKind("computation"), CORES),
  ]);
}

function runTimedFiles(): Promise<void> {
  return runFiles(filesOfKind("timed"), 1);
}

async function runRound(round: number): Promise<void> {
  if (rounds > 1) console.log(`Round ${round} of ${rounds}`);
  if (stall) {
    await withStalls(MAX_STALL_MS, runUntimedFiles);
    await withStalls(MAX_TIMED_STALL_MS, runTimedFiles);
  } else {
    await runUntimedFiles();
    await runTimedFiles();
  }
}

async function rerunFailedFiles(): Promise<void> {
  for (const [file, first] of pendingReruns) {
    if (!interruption.signal.aborted) console.log(`Running ${file.path} once more, alone`);
    const second = await runFile(file);
    if (interruption.signal.aborted) report.add(first);
    else report.addRerun(file.path, first, second);
  }
}

/**
 * Prepares the image or packages that the files of the VM and release suites share. The modules for this are slow to
 * load, so they are imported on demand.
 */
async function prepareSuites(): Promise<void> {
  if (files.some((file) => file.suite === "vm")) {
    const { prepareVmLab } = await import("../../lab/vm/image.js");
    await prepareVmLab();
  }
  if (files.some((file) => file.flags.includes("artifacts"))) {
    const { prepareReleases } = await import("../release/support/releases.js");
    prepareReleases();
  }
}

console.log(`Running ${files.length} test files on ${CORES} cores`);
const progress = setInterval(
  () => report.printProgress(readUsage(usageLog).length, files.length * rounds + pendingReruns.size, performance.now()),
  suite === "fast" && isWholeSuite ? 10_000 : 60_000,
).unref();
await prepareSuites();
for (let round = 1; round <= rounds && !interruption.signal.aborted; round++) await runRound(round);
await rerunFailedFiles();
clearInterval(progress);
if (interruption.signal.aborted) console.log("Interrupted: the counts are incomplete");
report.addWarnings(readFileSync(warningsFile, { encoding: "utf8", flag: "a+" }));
// scripts/test.sh replaces itself with this process, so the CPU time includes the compiler. It lacks
// esbuild's process, for which nothing waits.
report.printSummary(readUsage(usageLog), usedCpuMs(), performance.now());
if (process.env.TEST_USAGE) copyFileSync(usageLog, process.env.TEST_USAGE);
rmSync(directory, { recursive: true });
process.exitCode = report.succeeded && !interruption.signal.aborted ? 0 : 1;
