/**
 * Searches seeds for an invariant violation. The first failing seed is shrunk to the faults that it needs, and printed
 * with the end of its trace and the command that replays it.
 */
import { createHash } from "node:crypto";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { describeFault, type PlannedFault } from "../faults/plan.js";
import { shrink } from "../faults/shrink.js";
import { productionCore } from "../node-core.js";
import { type FuzzOptions, fuzzCluster } from "./cluster.js";
import { type FuzzResult, fuzz, fuzzPlan } from "./fuzz.js";
import { Progress } from "./progress.js";
import type { SeedOutcome } from "./seed-outcome.js";
import { runSeeds, type SeedRange } from "./seed-pool.js";
import { fuzzSites } from "./site-clusters.js";

const SHRINK_TRIES = 200;
const LAST_LINES = 40;

type ClusterOptions = Omit<FuzzOptions, "seed">;

/** Returns the exit code: 0 if no seed violates an invariant, otherwise 1. */
export async function search(range: SeedRange, cluster: ClusterOptions, workers: number): Promise<number> {
  const startedAt = performance.now();
  const progress = new Progress(`of ${range.count} seeds`);
  const outcomes = await runSeeds(range, cluster, {
    workers,
    core: "production",
    onDone: (outcome) => progress.add(outcome),
  });
  progress.end();
  const last = outcomes.at(-1);
  if (last?.violatedRule !== undefined) {
    // Shrinking takes minutes, and a run that is interrupted meanwhile must not lose the seed.
    console.log(`seed ${last.seed} violates "${last.violatedRule}"; shrinking it (up to ${SHRINK_TRIES} runs)`);
    report({ ...cluster, seed: last.seed });
    return 1;
  }
  summarise(outcomes, cluster, (performance.now() - startedAt) / 1000);
  return 0;
}

function summarise(outcomes: readonly SeedOutcome[], { nodes, minutes }: ClusterOptions, seconds: number): void {
  const simulated = outcomes.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0) / 1000;
  const digest = createHash("sha256");
  for (const outcome of outcomes) digest.update(outcome.digest);
  console.log(`${outcomes.length} seeds, ${nodes} nodes, ${minutes} min of faults each: no invariant violated`);
  const speed = Math.round(simulated / seconds);
  console.log(`${Math.round(simulated)} simulated seconds in ${seconds.toFixed(1)} s: ${speed} per second`);
  console.log(`digest of all traces: ${digest.digest("hex").slice(0, 16)}`);
}

function report(options: FuzzOptions): void {
  const original = fuzz(options, productionCore);
  const smallest = shrinkFailure(options, original);
  console.log(`seed ${options.seed}: ${smallest.violation?.message}`);
  if (smallest.violation?.details.stack) console.log(smallest.violation.details.stack);
  describeWorld(options);
  console.log(
    `${smallest.plan.length} of its ${original.plan.length} faults are enough (times exclude the healing phases):`,
  );
  for (const fault of smallest.plan) console.log(`  ${describeFault(fault)}`);
  for (const line of smallest.trace().slice(-LAST_LINES)) console.log(line);
  console.log(`replay: npm run sim -- ${replayArguments(options, smallest.plan)} --trace`);
}

function shrinkFailure(options: FuzzOptions, original: FuzzResult): FuzzResult {
  const rule = original.violation?.rule ?? "";
  const findViolatedRule = (plan: readonly PlannedFault[]) => fuzz(options, productionCore, plan).violation?.rule;
  const startedFaults = original.plan.filter(({ at }) => at <= original.simulatedMs);
  return fuzz(options, productionCore, shrink(startedFaults, findViolatedRule, rule, SHRINK_TRIES));
}

function describeWorld(options: FuzzOptions): void {
  if (options.sites) {
    console.log(fuzzSites(options).description);
    return;
  }
  const { tokenMs, links, configuration } = fuzzCluster(options);
  const { "no-quorum-policy": policy } = effectiveValues(configuration.properties);
  const levels = configuration.fencingTopology.length > 0 ? ", a fencing topology" : "";
  console.log(`${options.nodes} nodes, token ${tokenMs} ms, links ${links}, no-quorum-policy ${policy}${levels}`);
}

function replayArguments(options: FuzzOptions, plan: readonly PlannedFault[]): string {
  const { seed, nodes, minutes, tokenMs, links, quorum, diskLoss, watchdog, leased } = options;
  const only = plan.map((fault) => fault.number).join(",");
  const clusterArguments = [
    ...(tokenMs === undefined ? [] : [`--token ${tokenMs}ms`]),
    ...(links === undefined ? [] : [`--links ${links}`]),
    ...(quorum === undefined ? [] : [`--quorum "${quorum}"`]),
    ...(diskLoss ? ["--disk-loss"] : []),
    ...(watchdog ? ["--watchdog"] : []),
    ...(leased ? ["--leased"] : []),
    ...(options.routed ? ["--routed"] : []),
    ...(options.availability ? ["--availability"] : []),
    ...(options.sites ? ["--sites"] : []),
  ];
  return [`--seed ${seed} --nodes ${nodes} --minutes ${minutes}`, ...clusterArguments, `--only ${only || "none"}`].join(
    " ",
  );
}

/** Runs one seed, optionally with only some of its faults. Returns the exit code: 1 for a violation, otherwise 0. */
export function replay(options: FuzzOptions, only: readonly number[] | undefined, trace: boolean): number {
  const plan = fuzzPlan(options).filter((fault) => only === undefined || only.includes(fault.number));
  const result = fuzz(options, productionCore, plan);
  describeWorld(options);
  for (const fault of plan) console.log(describeFault(fault));
  if (trace) for (const line of result.trace()) console.log(line);
  console.log(`seed ${options.seed}: ${result.violation?.message ?? "no invariant violated"}`);
  return result.violation ? 1 : 0;
}
