/** The test runner behind scripts/test.sh: `main.js fast|full [FILE...]`. Exits with 1 unless the run succeeded. */
import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import { relative, resolve } from "node:path";
import { run } from "node:test";
import { Report } from "./report.js";
import { isLabTest, suiteFiles } from "./suites.js";

/** Only detects hangs. It starts with the file's process, so time spent in the queue does not count. */
const FILE_TIMEOUT_MS = 900_000;
const CONCURRENT_LABS = 2;

const [suite, ...named] = process.argv.slice(2);
if (suite !== "fast" && suite !== "full") throw new Error("usage: scripts/test.sh fast|full [FILE...]");
const files = named.length > 0 ? named.map((file) => relative(".", file)) : suiteFiles(suite);
const report = new Report(console.log, !["", "0", "false"].includes(process.env.CI ?? ""));

const interruption = new AbortController();
setMaxListeners(Number.POSITIVE_INFINITY, interruption.signal);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => interruption.abort());

async function runFiles(title: string, sources: readonly string[], concurrency: number): Promise<void> {
  const { signal } = interruption;
  if (sources.length === 0 || signal.aborted) return;
  console.log(`Running ${sources.length} ${title}, ${concurrency} at a time`);
  const compiled = sources.map((file) => resolve("dist", file.replace(/\.ts$/, ".js")));
  for await (const event of run({ files: compiled, concurrency, timeout: FILE_TIMEOUT_MS, signal })) {
    if (!signal.aborted) report.add(event);
  }
}

// Labs run real daemons with real token timeouts, so they do not share the cores with the CPU-bound tests.
await runFiles(
  "test files",
  files.filter((file) => !isLabTest(file)),
  Math.min(2 * availableParallelism(), 8),
);
await runFiles("lab test files", files.filter(isLabTest), CONCURRENT_LABS);
if (interruption.signal.aborted) console.log("Interrupted: the counts are incomplete");
report.printSummary(performance.now());
process.exitCode = report.succeeded && !interruption.signal.aborted ? 0 : 1;
