/** The test runner behind scripts/test.sh: `main.js SUITE [FILE...]`. Exits with 1 unless the run succeeded. */
import { setMaxListeners } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { run } from "node:test";
import { fileURLToPath } from "node:url";
import { Argument, InvalidArgumentError } from "commander";
import { createCommand, parseOrExit } from "../../lab/common/command-line.js";
import { prepareVmLab } from "../../lab/vm/image.js";
import { prepareReleases } from "../release/support/releases.js";
import { SAMPLED } from "./file-lists.js";
import { Report } from "./report.js";
import { SAMPLE_ONLY } from "./sample.js";
import {
  canShareProcess,
  compiledPath,
  filesOfShard,
  isClusterLab,
  isComputation,
  QUEUE,
  QUEUE_LIST,
  type Shard,
  SUITES,
  type Suite,
  suiteFiles,
  suiteOf,
} from "./suites.js";
import { readUsage, USAGE_LOG, usedCpuMs } from "./usage.js";

/** Only detects hangs. It starts with the file's process, so time spent in the queue does not count. */
const FILE_TIMEOUT_MS = 1_800_000;
/** A computation gets almost no CPU time while other tests use all cores. */
const COMPUTATION_TIMEOUT_MS = 7_200_000;
const CORES = availableParallelism();
/** Labs have real token timeouts, so each needs a core at times. */
const CONCURRENT_LABS = Math.min(Math.max(CORES, 2), 4);
/** The remaining files wait for processes and sockets for about half of their time. */
const CONCURRENT_FILES = Math.min(CORES + 1, 8);
const SHARED_PROCESS = fileURLToPath(new URL("./shared-process.js", import.meta.url));

const command = createCommand("scripts/test.sh", "Run a test suite, or only the given test files.")
  .addArgument(new Argument("<suite>", "the suite to run").choices(SUITES))
  .argument("[file...]", "test sources to run instead of the whole suite")
  .option("--shard <I/N>", "run only part I of N", parseShard, { index: 1, count: 1 });
parseOrExit((args) => command.parse(args, { from: "user" }));
const [suite, named] = command.processedArgs as [Suite, string[]];
const selected = named.length > 0 ? named.map((file) => relative(".", file)) : suiteFiles(suite);
if (named.length === 0 && (suite === "fast" || suite === "full")) process.env[SAMPLE_ONLY] = "1";
if (named.length === 0 && suite === "nightly") selected.push(...SAMPLED);
const files = filesOfShard(selected, command.opts<{ shard: Shard }>().shard);
const report = new Report(console.log, !["", "0", "false"].includes(process.env.CI ?? ""));

const directory = mkdtempSync(join(tmpdir(), "quorate-test-run-"));
const usageLog = join(directory, "usage.jsonl");
process.env[USAGE_LOG] = usageLog;
process.env[QUEUE] = directory;

// Collects the warnings of every Node.js process that inherits the environment, including daemons and commands.
const warningsFile = join(directory, "warnings.log");
process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --trace-warnings --redirect-warnings="${warningsFile}"`;

// Node.js reads this bundle of certificates at every start, which triples the cost of a short command. Only the release
// tests download anything.
if (suite !== "release") delete process.env.NODE_EXTRA_CA_CERTS;

const interruption = new AbortController();
setMaxListeners(Number.POSITIVE_INFINITY, interruption.signal);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => interruption.abort());

function parseShard(text: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(text);
  const index = Number(match?.[1]);
  const count = Number(match?.[2]);
  if (index >= 1 && index <= count) return { index, count };
  throw new InvalidArgumentError("Use I/N with I from 1 to N, such as 2/3.");
}

async function runProcesses(paths: readonly string[], concurrency: number, timeout: number): Promise<void> {
  const { signal } = interruption;
  if (paths.length === 0 || signal.aborted) return;
  for await (const event of run({ files: paths, concurrency, timeout, signal })) {
    if (!signal.aborted) report.add(event);
  }
}

function runFiles(sources: readonly string[], concurrency: number, timeout = FILE_TIMEOUT_MS): Promise<void> {
  return runProcesses(sources.map(compiledPath), concurrency, timeout);
}

async function runComputations(sources: readonly string[]): Promise<void> {
  const sharing = sources.filter(canShareProcess);
  const separate = sources.filter((file) => !sharing.includes(file));
  await runFiles(separate, CORES, COMPUTATION_TIMEOUT_MS);
  writeFileSync(join(directory, QUEUE_LIST), JSON.stringify(sharing));
  const processes = sharing.slice(0, CORES);
  await Promise.all(processes.map(() => runProcesses([SHARED_PROCESS], 1, COMPUTATION_TIMEOUT_MS)));
}

console.log(`Running ${files.length} test files on ${CORES} cores`);
const progress = setInterval(
  () => report.printProgress(readUsage(usageLog).length, files.length, performance.now()),
  suite === "fast" ? 10_000 : 60_000,
).unref();
const vmFiles = files.filter((file) => suiteOf(file) === "vm");
const releaseFiles = files.filter((file) => suiteOf(file) === "release");
const others = files.filter((file) => !vmFiles.includes(file) && !releaseFiles.includes(file));
const ordinaryFiles = others.filter((file) => !isClusterLab(file) && !isComputation(file));
// Each kind has a lower priority than the one before it (environment.ts), and so uses the time in which that one waits.
await Promise.all([
  runFiles(others.filter(isClusterLab), CONCURRENT_LABS),
  runFiles(ordinaryFiles, CONCURRENT_FILES),
  runComputations(others.filter(isComputation)),
]);
// The files share one image. They run one at a time, because each emulated node takes a whole core.
if (vmFiles.length > 0) await prepareVmLab();
await runFiles(vmFiles, 1);
if (releaseFiles.length > 0) prepareReleases();
await runFiles(releaseFiles, 1);
clearInterval(progress);
if (interruption.signal.aborted) console.log("Interrupted: the counts are incomplete");
report.addWarnings(readFileSync(warningsFile, { encoding: "utf8", flag: "a+" }));
// scripts/test.sh replaces itself with this process, so the CPU time includes the compiler. It lacks
// esbuild's process, for which nothing waits.
report.printSummary(readUsage(usageLog), usedCpuMs(), performance.now());
if (process.env.TEST_USAGE) copyFileSync(usageLog, process.env.TEST_USAGE);
rmSync(directory, { recursive: true });
process.exitCode = report.succeeded && !interruption.signal.aborted ? 0 : 1;
