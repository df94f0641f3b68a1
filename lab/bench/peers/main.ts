/**
 * `npm run bench -- peers` compares Quorate, Pacemaker with corosync, and keepalived under the same faults.
 *
 * The work is split into batches. In each batch, one stack runs all scenarios once, in its own lab. The stacks
 * alternate, so background load affects them equally. Results are saved after each batch, and an interrupted benchmark
 * resumes when given the same `--out`. With `--labs`, several batches run at once and take turns (turns.ts).
 *
 * Exit code: 0, even if a stack did not recover; 1 if no lab can be created; 64 for a usage error.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseOrExit } from "../../common/command-line.js";
import { monotonicMs } from "../../common/monotonic.js";
import { labToolsMissing } from "../../common/tools.js";
import { runIsolated, whyLabUnavailable } from "../../namespaces/isolation.js";
import { formatNumber } from "../series.js";
import { checkGoals } from "./goals.js";
import { type Batch, type BatchSettings, type PeersOptions, parseOptions, remainingBatches } from "./options.js";
import { METRICS, type Metric, type Outcome } from "./outcome.js";
import { buildTables, formatReport, type RunResult } from "./report.js";
import { SCENARIOS } from "./scenarios.js";
import { formatSummary } from "./summary.js";
import { timelineSvg } from "./timeline.js";

const BATCH_PROGRAM = fileURLToPath(new URL("./batch.js", import.meta.url));
const TITLES = new Map(SCENARIOS.map(({ letter, title }) => [letter, title]));
const RESULTS_FILE = "results.json";
/** The quick mode starts no batch after this time, so that it ends within ten minutes. */
const QUICK_LIMIT_MS = 9 * 60_000;
const GRACE_MS = 5000;
const EXIT_TERMINATED = 128 + 15;

async function runAll(options: PeersOptions, outputDirectory: string): Promise<void> {
  const results = options.quick ? [] : readSavedResults(outputDirectory);
  const batches = [...remainingBatches(options, results)];
  const total = batches.length;
  const beganMs = monotonicMs();
  const lockFile = join(outputDirectory, "lock");
  const nextBatch = () => (options.quick && monotonicMs() - beganMs > QUICK_LIMIT_MS ? undefined : batches.shift());
  const runBatches = async () => {
    for (let batch = nextBatch(); batch; batch = nextBatch()) {
      const { contender, run } = batch;
      const elapsed = Math.round((monotonicMs() - beganMs) / 1000);
      console.log(`batch ${total - batches.length} of ${total} after ${elapsed} s: ${contender.name}, run ${run}`);
      const load = loadavg()[0] ?? 0;
      const outcomes = await runBatch(batch, { lockFile, busyMinutes: options.busyMinutes });
      results.push(...outcomes.map((outcome) => ({ contender: contender.name, run, load, ...outcome })));
      writeResults(results, outputDirectory);
    }
  };
  await Promise.all(Array.from({ length: options.labs }, runBatches));
  rmSync(lockFile, { force: true });
  console.log(`${formatReport(results, TITLES).join("\n")}\n`);
  for (const { isMet, contender, description, measured } of checkGoals(results)) {
    console.log(`${isMet ? "met   " : "MISSED"} ${contender}: ${description}: ${measured}`);
  }
  if (batches.length > 0) console.log(`out of time: ${batches.length} of ${total} batches were not run`);
}

function readSavedResults(outputDirectory: string): RunResult[] {
  const file = join(outputDirectory, RESULTS_FILE);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")).results : [];
}

/** A lab ends at the first failed scenario, so the remaining scenarios run in a new one. */
async function runBatch(
  { contender, pendingScenarios }: Batch,
  shared: Pick<BatchSettings, "lockFile" | "busyMinutes">,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  while (outcomes.length < pendingScenarios.length) {
    const directory = mkdtempSync(join(tmpdir(), "quorate-bench-"));
    const letters = pendingScenarios.slice(outcomes.length);
    outcomes.push(...(await runInLab({ ...shared, directory, contender, letters })));
  }
  return outcomes;
}

async function runInLab(settings: BatchSettings): Promise<readonly Outcome[]> {
  const { directory, contender, letters } = settings;
  await runIsolated(BATCH_PROGRAM, [JSON.stringify(settings)], { graceMs: GRACE_MS });
  const file = join(directory, "outcomes");
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  const reported = lines.map((line) => JSON.parse(line) as Outcome);
  // If the lab exited without reporting a failure, count the next scenario as failed.
  const isComplete = reported.length === letters.length || reported.at(-1)?.error !== undefined;
  const outcomes = isComplete
    ? reported
    : [...reported, { scenario: letters[reported.length] ?? "", metrics: {}, error: "the lab exited unexpectedly" }];
  for (const outcome of outcomes) console.log(`  ${contender.name} ${formatOutcome(outcome)}`);
  if (outcomes.every(({ error }) => error === undefined)) rmSync(directory, { recursive: true, force: true });
  else console.log(`  logs: ${directory}`);
  return outcomes;
}

function formatOutcome({ scenario, metrics, error }: Outcome): string {
  const measured = (Object.keys(METRICS) as Metric[]).filter((metric) => metrics[metric] !== undefined);
  return `${scenario}: ${error ?? measured.map((metric) => `${metric} ${formatNumber(metrics[metric] ?? 0)}`).join(", ")}`;
}

function writeResults(results: readonly RunResult[], outputDirectory: string): void {
  const machine = { node: process.version, processors: availableParallelism() };
  const report = { bench: "peers", machine, tables: buildTables(results), results };
  writeFileSync(join(outputDirectory, RESULTS_FILE), `${JSON.stringify(report, undefined, 2)}\n`);
  writeFileSync(join(outputDirectory, "tables.txt"), `${formatReport(results, TITLES).join("\n")}\n`);
  const introduction =
    `Generated by \`npm run bench -- peers ${process.argv.slice(2).join(" ")}\` on ${new Date().toISOString().slice(0, 10)}, ` +
    `with ${machine.processors} cores and Node.js ${machine.node}.`;
  writeFileSync(join(outputDirectory, "README.md"), formatSummary(results, TITLES, introduction));
  writeFileSync(join(outputDirectory, "timeline.svg"), timelineSvg(results, TITLES));
}

async function main(options: PeersOptions): Promise<number> {
  const rootRequired = process.getuid?.() === 0 ? undefined : "Pacemaker and keepalived need root";
  const reason = rootRequired ?? labToolsMissing() ?? whyLabUnavailable();
  if (reason) {
    console.error(`cannot create a lab: ${reason}`);
    return 1;
  }
  const outputDirectory =
    options.out === undefined ? mkdtempSync(join(tmpdir(), "quorate-peers-")) : resolve(options.out);
  mkdirSync(outputDirectory, { recursive: true });
  await runAll(options, outputDirectory);
  console.log(`\nREADME.md, results.json, tables.txt and timeline.svg are in ${outputDirectory}`);
  return 0;
}

// runIsolated passes these signals on to the open lab. Wait for its grace period before exiting.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) {
  process.once(signal, () => setTimeout(() => process.exit(EXIT_TERMINATED), GRACE_MS));
}
process.exitCode = await main(parseOrExit(parseOptions));
