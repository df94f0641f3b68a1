/** The test runner behind scripts/test.sh: `main.js SUITE [FILE...]`. Exits with 1 unless the run succeeded. */
import { setMaxListeners } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { run } from "node:test";
import { Argument } from "commander";
import { createCommand, parseOrExit } from "../../lab/common/command-line.js";
import { prepareVmLab } from "../../lab/vm/image.js";
import { prepareReleases } from "../release/support/releases.js";
import { Report } from "./report.js";
import { isComputation, isLabTest, SUITES, type Suite, suiteFiles, suiteOf } from "./suites.js";

/** Only detects hangs. It starts with the file's process, so time spent in the queue does not count. */
const FILE_TIMEOUT_MS = 900_000;
/** A computation gets almost no CPU time while other tests use all cores. */
const COMPUTATION_TIMEOUT_MS = 3_600_000;
const CONCURRENT_LABS = 2;

const command = createCommand("scripts/test.sh", "Run a test suite, or only the given test files.")
  .addArgument(new Argument("<suite>", "the suite to run").choices(SUITES))
  .argument("[file...]", "test sources to run instead of the whole suite");
parseOrExit((args) => command.parse(args, { from: "user" }));
const [suite, named] = command.processedArgs as [Suite, string[]];
const files = named.length > 0 ? named.map((file) => relative(".", file)) : suiteFiles(suite);
const report = new Report(console.log, !["", "0", "false"].includes(process.env.CI ?? ""));

// Collects the warnings of every Node.js process that inherits the environment, including daemons and commands.
const warningsDirectory = mkdtempSync(join(tmpdir(), "quorate-warnings-"));
const warningsFile = join(warningsDirectory, "warnings.log");
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --trace-warnings --redirect-warnings="${warningsFile}"`;

// Node.js reads this bundle of certificates at every start, which triples the cost of a short command. Only the release
// tests download anything.
if (suite !== "release") delete process.env.NODE_EXTRA_CA_CERTS;

const interruption = new AbortController();
setMaxListeners(Number.POSITIVE_INFINITY, interruption.signal);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => interruption.abort());

async function runFiles(
  title: string,
  sources: readonly string[],
  concurrency: number,
  timeout = FILE_TIMEOUT_MS,
): Promise<void> {
  const { signal } = interruption;
  if (sources.length === 0 || signal.aborted) return;
  console.log(`Running ${sources.length} ${title}, ${concurrency} at a time`);
  const compiled = sources.map((file) => resolve("dist", file.replace(/\.ts$/, ".js")));
  for await (const event of run({ files: compiled, concurrency, timeout, signal })) {
    if (!signal.aborted) report.add(event);
  }
}

/** Labs run real daemons with real token timeouts, so they do not compete with other tests of the same priority. */
async function runTestsThatWait(sources: readonly string[]): Promise<void> {
  await runFiles(
    "test files",
    sources.filter((file) => !isLabTest(file)),
    Math.min(2 * availableParallelism(), 8),
  );
  await runFiles("lab test files", sources.filter(isLabTest), CONCURRENT_LABS);
}

const vmFiles = files.filter((file) => suiteOf(file) === "vm");
const releaseFiles = files.filter((file) => suiteOf(file) === "release");
const others = files.filter((file) => !vmFiles.includes(file) && !releaseFiles.includes(file));
await Promise.all([
  // These run at the lowest priority (every-file.ts), and so use the time in which the other tests wait.
  runFiles("computations", others.filter(isComputation), availableParallelism(), COMPUTATION_TIMEOUT_MS),
  runTestsThatWait(others.filter((file) => !isComputation(file))),
]);
// The files share one image. They run one at a time, because each emulated node takes a whole core.
if (vmFiles.length > 0) await prepareVmLab();
await runFiles("VM test files", vmFiles, 1);
if (releaseFiles.length > 0) prepareReleases();
await runFiles("release test files", releaseFiles, 1);
if (interruption.signal.aborted) console.log("Interrupted: the counts are incomplete");
report.addWarnings(readFileSync(warningsFile, { encoding: "utf8", flag: "a+" }));
rmSync(warningsDirectory, { recursive: true });
report.printSummary(performance.now());
process.exitCode = report.succeeded && !interruption.signal.aborted ? 0 : 1;
