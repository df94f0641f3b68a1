/**
 * `npm run bench -- peers` compares Quorate, Pacemaker with corosync, and keepalived under the same faults.
 *
 * A batch runs the scenarios of one contender in its own lab. A stage is a set of batches that run at the same time.
 *
 * Exit code: 0, even if a goal was missed; 1 if a run failed or no lab can be created; 64 for a usage error.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseOrExit } from "../../common/command-line.js";
import { monotonicMs } from "../../common/monotonic.js";
import { labToolsMissing } from "../../common/tools.js";
import { runIsolated, whyLabUnavailable } from "../../namespaces/isolation.js";
import { describeMachine, publishFile, publishSection } from "../publishing.js";
import type { BatchSettings } from "./batch.js";
import {
  type Contender,
  KEEPALIVED,
  KEEPALIVED_HTTP,
  KEEPALIVED_LIMIT,
  KEEPALIVED_PAIR,
  KEEPALIVED_TUNED,
  KEEPALIVED_TUNED_HTTP,
  KEEPALIVED_TWO_NETWORKS,
  keepalivedWithServices,
  PACEMAKER,
  QUORATE,
  QUORATE_EQUAL_TOKEN,
  QUORATE_FAST,
  QUORATE_HTTP,
  QUORATE_HTTP_TWO_NETWORKS,
  QUORATE_MANY,
  QUORATE_NO_CHECK,
  QUORATE_PAIR,
  QUORATE_PHASES,
  QUORATE_PROCESS,
  QUORATE_TEN_CHECKS,
  QUORATE_TWO_NETWORKS,
  quorateWithNodes,
  quorateWithServices,
  quorateWithToken,
} from "./contenders.js";
import { parseOptions } from "./options.js";
import {
  CABLE_FAULTS,
  type CableFault,
  type Outcome,
  PAIR_FAULTS,
  type PairFault,
  type ScenarioName,
  SERVICE_FAULTS,
} from "./outcome.js";
import {
  formatCheckComparison,
  formatComparison,
  formatOverview,
  formatPairComparison,
  formatScale,
  formatTokenSearch,
  isStable,
} from "./report.js";
import { drawChart } from "./services/chart.js";
import { formatServices } from "./services/report.js";
import { simulateFailover } from "./simulated.js";

const BATCH_PROGRAM = fileURLToPath(new URL("./batch.js", import.meta.url));
/** No run starts after this time, so that the benchmark ends within 20 minutes. */
const TIME_LIMIT_MS = 18 * 60_000;
const FAULTS: readonly ScenarioName[] = ["planned-move", "proxy-crash", "power-cut"];
const REAL_SIZES = [3, 8, 16];
const SIMULATED_SIZES = [...REAL_SIZES, 32];
/** With this many services, keepalived mostly waits for its timers, so such clusters share the machine to save time. */
const FEW_SERVICES = 10;
const CHART_LINK = "![The outages of Quorate and keepalived against the number of services](services.svg)";
const GRACE_MS = 5000;
const EXIT_TERMINATED = 128 + 15;

interface RunningBatch {
  readonly directory: string;
  readonly ended: Promise<boolean>;
}

const options = parseOrExit(parseOptions);
const beganMs = monotonicMs();
const outcomes: Outcome[] = [];

/**
 * Runs the comparison of the stacks. Outages of milliseconds are measured alone. Those of seconds come last, and share
 * the machine to save time.
 */
async function compare(): Promise<void> {
  await runStage([QUORATE], repeat(FAULTS));
  await runStage([KEEPALIVED_TUNED], repeat(FAULTS));
  for (const each of [QUORATE_FAST, KEEPALIVED_LIMIT, QUORATE_MANY]) await runStage([each], repeat(["power-cut"]));
  for (const each of [QUORATE_HTTP, KEEPALIVED_HTTP]) await runStage([each], repeat(["crash-between-checks"]));
  const idlers = [PACEMAKER, QUORATE, QUORATE_EQUAL_TOKEN, QUORATE_FAST, KEEPALIVED, KEEPALIVED_TUNED];
  await runStage(idlers, repeat(["idle"]));
  await runStage([PACEMAKER, KEEPALIVED], repeat(FAULTS));
}

async function comparePairs(): Promise<void> {
  await runStage([QUORATE_PAIR, KEEPALIVED_PAIR], repeat(Object.keys(PAIR_FAULTS) as PairFault[]));
  const onTwoNetworks = [QUORATE_HTTP_TWO_NETWORKS, QUORATE_TWO_NETWORKS, KEEPALIVED_TWO_NETWORKS];
  await runStage(onTwoNetworks, repeat(Object.keys(CABLE_FAULTS) as CableFault[]));
}

/**
 * Measures the failover time and idle cost of health checks. The idle run is not repeated: it takes as long as all the
 * faults, and varies little.
 */
async function compareChecks(): Promise<void> {
  await runStage([QUORATE_PROCESS], repeat(["proxy-crash"]));
  await runStage([QUORATE_HTTP], repeat(["crash-between-checks"]));
  await runStage([KEEPALIVED_HTTP, KEEPALIVED_TUNED_HTTP], repeat(["crash-between-checks"]));
  await runStage([QUORATE_NO_CHECK, QUORATE_TEN_CHECKS], ["idle"]);
}

async function compareSizes(): Promise<void> {
  await runStage([QUORATE_PHASES], repeat(["power-cut"]));
  for (const size of REAL_SIZES) await runStage([quorateWithNodes(size)], [...repeat(["power-cut"]), "idle"]);
}

async function compareServices(counts: readonly number[]): Promise<void> {
  const scenarios = ["idle", ...repeat(options.faults ?? SERVICE_FAULTS.map(({ scenario }) => scenario))] as const;
  await runStage(counts.filter((count) => count <= FEW_SERVICES).map(keepalivedWithServices), scenarios);
  for (const count of counts) {
    if (count > FEW_SERVICES) await runStage([keepalivedWithServices(count)], scenarios);
    await runStage([quorateWithServices(count)], scenarios);
  }
}

/**
 * Finds the shortest token timeout that is stable in a soak, and measures power cuts with it. Each token soaks alone,
 * because the clusters would stall each other for longer than their token timeouts.
 */
async function searchToken(tokens: readonly number[]): Promise<void> {
  await runStage([KEEPALIVED_LIMIT], ["soak"]);
  for (const candidate of tokens.toSorted((a, b) => a - b).map(quorateWithToken)) {
    await runStage([candidate], ["soak"]);
    if (!outcomes.some((each) => each.contender === candidate.name && isStable(each))) continue;
    for (const each of [candidate, KEEPALIVED_LIMIT]) await runStage([each], repeat(["power-cut"]));
    return;
  }
}

function repeat(scenarios: readonly ScenarioName[]): readonly ScenarioName[] {
  return Array.from({ length: options.runs }, () => scenarios).flat();
}

/** Boots the labs one after another, and then lets them all begin. */
async function runStage(contenders: readonly Contender[], scenarios: readonly ScenarioName[]): Promise<void> {
  const timing = { soakMs: options.soakSeconds * 1000, deadlineMs: beganMs + TIME_LIMIT_MS };
  const batches: RunningBatch[] = [];
  for (const contender of contenders.filter(({ name }) => options.only?.test(name) ?? true)) {
    if (monotonicMs() > timing.deadlineMs) break;
    console.log(
      `${Math.round((monotonicMs() - beganMs) / 1000)} s: ${contender.name}: ${[...new Set(scenarios)].join(", ")}`,
    );
    const directory = mkdtempSync(join(tmpdir(), "quorate-bench-"));
    const ended = runBatch({ directory, contender, scenarios, ...timing }).then(() => true);
    batches.push({ directory, ended });
    // Pacemaker spends most of its start waiting for `dc-deadtime`.
    if (contender !== PACEMAKER) await waitUntilReady({ directory, ended });
  }
  await Promise.all(batches.map(waitUntilReady));
  for (const { directory } of batches) if (existsSync(directory)) writeFileSync(join(directory, "go"), "");
  await Promise.all(batches.map(({ ended }) => ended));
}

/** Waits until the batch is ready or has failed. */
async function waitUntilReady({ directory, ended }: RunningBatch): Promise<void> {
  while (!existsSync(join(directory, "ready")) && !(await Promise.race([ended, delay(100, false)])));
}

async function runBatch(settings: BatchSettings): Promise<void> {
  const { directory, contender, scenarios } = settings;
  const code = await runIsolated(BATCH_PROGRAM, [JSON.stringify(settings)], { graceMs: GRACE_MS });
  const file = join(directory, "outcomes");
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  const reported = lines.map((line) => JSON.parse(line) as Outcome);
  const scenario = scenarios[reported.length];
  if (code !== 0 && scenario) {
    reported.push({ contender: contender.name, scenario, metrics: {}, error: "the lab exited unexpectedly" });
  }
  for (const each of reported) console.log(`  ${each.contender}: ${each.scenario}: ${formatOutcome(each)}`);
  outcomes.push(...reported);
  if (reported.some(({ error }) => error !== undefined)) console.log(`  logs: ${directory}`);
  else rmSync(directory, { recursive: true, force: true });
}

function formatOutcome({ metrics, error }: Outcome): string {
  const values = Object.entries(metrics).map(([name, value]) => `${name} ${Number(value.toFixed(1))}`);
  return error ?? values.join(", ");
}

/** Returns the tables, and the section of benchmarks/README.md that shows them. */
async function measure(): Promise<{ section: string; tables: string }> {
  if (options.tokens) {
    await searchToken(options.tokens);
    return { section: "tokens", tables: formatTokenSearch(outcomes, options.soakSeconds) };
  }
  if (options.services) {
    await compareServices(options.services);
    return { section: "services", tables: formatServices(outcomes) };
  }
  if (options.pair) {
    await comparePairs();
    return { section: "pair", tables: formatPairComparison(outcomes) };
  }
  if (options.checks) {
    await compareChecks();
    return { section: "checks", tables: formatCheckComparison(outcomes) };
  }
  if (options.scale) {
    await compareSizes();
    return { section: "scale", tables: formatScale(outcomes, SIMULATED_SIZES.map(simulateFailover)) };
  }
  await compare();
  return { section: "comparison", tables: formatComparison(outcomes) };
}

async function main(): Promise<number> {
  const rootRequired = process.getuid?.() === 0 ? undefined : "Pacemaker and keepalived need root";
  const reason = rootRequired ?? labToolsMissing() ?? whyLabUnavailable();
  if (reason) {
    console.error(`cannot create a lab: ${reason}`);
    return 1;
  }
  const origin = describeMachine();
  const { section, tables } = await measure();
  console.log(`\n${origin}\n\n${tables}\n\nFinished after ${Math.round((monotonicMs() - beganMs) / 1000)} s.`);
  if (options.publish) publishSection("benchmarks/README.md", section, `${origin}\n\n${tables}`);
  if (options.publish && options.services) {
    publishFile("benchmarks/services.svg", drawChart(outcomes, options.services));
    publishSection("benchmarks/README.md", "chart", CHART_LINK);
  }
  if (options.publish && section === "comparison")
    publishSection(
      "README.md",
      "overview",
      `${formatOverview(outcomes)}\n\nQuorate ran on Node.js ${process.versions.node}.`,
    );
  return outcomes.some(({ error }) => error !== undefined) ? 1 : 0;
}

// runIsolated passes these signals on to the open labs. Wait for their grace period before exiting.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) {
  process.once(signal, () => setTimeout(() => process.exit(EXIT_TERMINATED), GRACE_MS));
}
process.exitCode = await main();
