/**
 * `npm run bench -- scheduler` compares our `crm_simulate` with Pacemaker's, if that is installed.
 *
 * Both run alternately on the same generated files, with `-R` (schedule) and `-S` (schedule and simulate). The
 * benchmark also times our scheduler after JIT warm-up, as it runs in a daemon, and shows how time grows with nodes,
 * resources and constraints. A full run takes half an hour.
 *
 * Exit code: 0 on success, 1 if our command timed out or failed, 64 for a usage error.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseOrExit } from "../../common/command-line.js";
import { costRatio, overallStatus, type Row } from "./comparison.js";
import { type ClusterSize, generateCib } from "./generator.js";
import { parseOptions, type SchedulerBenchOptions } from "./options.js";
import { runRounds } from "./rounds.js";
import { formatSize, GROWTHS, type Growth } from "./sizes.js";
import { formatGrowth, formatRounded, formatRow, HEADER, LEGEND } from "./table.js";
import { measureWarmScheduler } from "./warm.js";

const QUORATE_SIMULATE = fileURLToPath(new URL("../../../../bin/crm_simulate.js", import.meta.url));
/** Generous, so that our command always finishes. */
const QUORATE_TIMEOUT_MS = 900_000;
const EXIT_TERMINATED = 128 + 15;
const NODE_STARTUP = { command: [process.execPath, "-e", "0"], timeoutMs: 10_000 };

class SchedulerBench {
  readonly rows: Row[] = [];
  readonly growths: { readonly dimension: Growth["dimension"]; readonly sizes: readonly string[] }[] = [];

  constructor(
    private readonly options: SchedulerBenchOptions,
    private readonly directory: string,
    private readonly signal: AbortSignal,
  ) {}

  async compare(): Promise<void> {
    console.log(HEADER.join("\n"));
    for (const size of this.options.sizes)
      for (const mode of ["-R", "-S"]) console.log(formatRow(await this.row(size, mode)));
    console.log(LEGEND);
  }

  async measureGrowth(): Promise<void> {
    for (const growth of GROWTHS) {
      const rows: Row[] = [];
      for (const size of growth.sizes) rows.push(await this.row(size, "-R"));
      console.log(formatGrowth(growth, rows).join("\n"));
      this.growths.push({ dimension: growth.dimension, sizes: growth.sizes.map(formatSize) });
    }
  }

  /** Measures a size and mode once and caches the result. */
  private async row(size: ClusterSize, mode: string): Promise<Row> {
    const cached = this.rows.find((row) => row.size === formatSize(size) && row.mode === mode);
    if (cached) return cached;
    const row = await this.measure(size, mode);
    this.rows.push(row);
    return row;
  }

  private async measure(size: ClusterSize, mode: string): Promise<Row> {
    const { peer, repetitions, timeoutMs } = this.options;
    const file = this.cibFile(size);
    const contenders = [
      NODE_STARTUP,
      { command: [process.execPath, QUORATE_SIMULATE, "-x", file, mode], timeoutMs: QUORATE_TIMEOUT_MS },
      ...(peer ? [{ command: [peer, "-x", file, mode], timeoutMs }] : []),
    ];
    const [node = [], ours = [], theirs = []] = await runRounds(contenders, repetitions, this.signal);
    const row = { size: formatSize(size), mode, node, ours, theirs };
    return mode === "-R" ? { ...row, warmMs: measureWarmScheduler(file, repetitions) } : row;
  }

  private cibFile(size: ClusterSize): string {
    const file = join(this.directory, `${formatSize(size)}.xml`);
    if (!existsSync(file)) writeFileSync(file, generateCib(size));
    return file;
  }
}

async function main(options: SchedulerBenchOptions): Promise<number> {
  const peer = existsSync(options.peer) ? options.peer : "";
  if (options.peer !== peer) console.log(`${options.peer} not found: measuring only Quorate`);
  const machine = { node: process.version, processors: availableParallelism(), loadBefore: loadavg()[0] ?? 0 };
  const peerVersion = peer && readVersion(peer);
  console.log(`Node ${machine.node}; ${peerVersion || "no peer"}; load average: ${formatRounded(machine.loadBefore)}`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const bench = new SchedulerBench({ ...options, peer }, directory, abortOnSignal());
    await bench.compare();
    if (options.growth) await bench.measureGrowth();
    const rows = bench.rows.map((row) => ({
      ...row,
      ratio: { time: costRatio(row, "ms"), memory: costRatio(row, "mib") },
    }));
    const results = {
      bench: "scheduler",
      machine,
      peer: peerVersion,
      timeoutMs: options.timeoutMs,
      rows,
      growths: bench.growths,
    };
    if (options.json !== undefined) writeFileSync(resolve(options.json), `${JSON.stringify(results, undefined, 2)}\n`);
    return bench.rows.every(({ ours }) => overallStatus(ours)?.kind === "succeeded") ? 0 : 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Aborts on a termination signal, because an orphaned Pacemaker command could run for hours. */
function abortOnSignal(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.once(signal, () => controller.abort());
  return controller.signal;
}

function readVersion(peer: string): string {
  return execFileSync(peer, ["--version"], { encoding: "utf8" }).split("\n")[0] ?? "";
}

process.exitCode = await main(parseOrExit(parseOptions)).catch((error: Error) => {
  if (error.name !== "AbortError") throw error;
  return EXIT_TERMINATED;
});
