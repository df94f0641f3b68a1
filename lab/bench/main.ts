/**
 * `npm run bench -- NAME` runs one benchmark in a lab and prints the median, minimum and maximum of each measurement.
 *
 * Exit code: 0 if all checks passed, 1 otherwise, 64 for a usage error.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { LabError } from "../common/command.js";
import { parseOrExit } from "../common/command-line.js";
import { labToolsMissing } from "../common/tools.js";
import { Lab } from "../lab.js";
import { insideLab, onShutdownRequest, runIsolated, whyLabUnavailable } from "../namespaces/isolation.js";
import type { Bench, BenchResult } from "./bench.js";
import { detection } from "./detection.js";
import { etcd } from "./etcd.js";
import { features } from "./features.js";
import { gate } from "./gate.js";
import { handover } from "./handover.js";
import { heartbeat } from "./heartbeat.js";
import { idle } from "./idle.js";
import { leaks } from "./leaks.js";
import { type BenchOptions, parseOptions } from "./options.js";
import { commands } from "./peers/commands/bench.js";
import { database } from "./peers/database/bench.js";
import { provider } from "./provider.js";
import { describeMachine, publishSection } from "./publishing.js";
import { resources } from "./resources.js";
import { restart } from "./restart.js";
import { routed } from "./routed.js";
import { formatTable, summarize } from "./series.js";
import { sites } from "./sites.js";
import { soak } from "./soak.js";
import { unit } from "./unit.js";

const BENCHES: Readonly<Record<string, Bench>> = {
  commands,
  detection,
  gate,
  handover,
  soak,
  leaks,
  sites,
  restart,
  unit,
  resources,
  routed,
  provider,
  heartbeat,
  etcd,
  idle,
  database,
  features,
};
const DIRECTORY_VARIABLE = "QUORATE_BENCH_DIRECTORY";
const GRACE_MS = 5000;
const EXIT_TERMINATED = 128 + 15;

async function launch(options: BenchOptions): Promise<number> {
  const reason = labToolsMissing() ?? whyLabUnavailable();
  if (reason) {
    console.error(`cannot create a lab: ${reason}`);
    return 1;
  }
  await options.bench.prepare?.();
  const directory = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const env = { [DIRECTORY_VARIABLE]: directory };
  const code = await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code === 0 && !options.keepLogs) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

async function measure(options: BenchOptions, directory: string): Promise<number> {
  onShutdownRequest(() => process.exit(EXIT_TERMINATED));
  const origin = describeMachine();
  const lab = await Lab.open({ directory });
  try {
    const result = await options.bench.run(lab, options.values, (line) => console.log(`  ${line}`));
    const problems = [...result.problems, ...lab.errors.map((error) => error.message)];
    reportResults(options, { ...result, problems });
    if (options.publish) {
      const verdicts = problems.map((problem) => `**Failed:** ${problem}.`);
      publishSection("benchmarks/README.md", options.name, [origin, result.report, ...verdicts].join("\n\n"));
    }
    return problems.length === 0 ? 0 : 1;
  } finally {
    await lab.close();
  }
}

function reportResults({ name, values, json }: BenchOptions, { series, problems, report }: BenchResult): void {
  const settings = Object.entries(values).map(([option, numbers]) => `${option} ${numbers.join(",")}`);
  console.log([`${name}: ${settings.join(", ")}`, ...(report ? [report] : formatTable(series))].join("\n"));
  for (const problem of problems) console.error(`FAILED: ${problem}`);
  if (json === undefined) return;
  const machine = { node: process.version, processors: availableParallelism() };
  const summaries = series.map((entry) => ({ ...entry, ...summarize(entry.values) }));
  const text = JSON.stringify({ bench: name, values, machine, series: summaries, problems }, undefined, 2);
  writeFileSync(resolve(json), `${text}\n`);
}

const options = parseOrExit((args) => parseOptions(args, BENCHES));
const exitCode = insideLab() ? measure(options, process.env[DIRECTORY_VARIABLE] ?? "") : launch(options);
const code = await exitCode.catch((error: unknown) => {
  if (!(error instanceof LabError)) throw error;
  console.error(`FAILED: ${error.message}`);
  return 1;
});
// Exiting also kills all remaining processes of the lab.
process.exit(code);
