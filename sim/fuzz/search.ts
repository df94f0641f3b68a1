/**
 * Searches seeds for an invariant violation. The first failing seed is shrunk, and printed as a scenario with the end of
 * its trace.
 */
import { createHash } from "node:crypto";
import { productionCoreFor } from "../checks/skipped-hooks.js";
import { describeFault } from "../faults/plan.js";
import type { NodeCore } from "../node-core.js";
import { type FuzzResult, fuzz, fuzzSitePlan, runTestCase } from "./fuzz.js";
import { type FuzzOptions, siteOptions } from "./options.js";
import { Progress } from "./progress.js";
import type { SeedOutcome } from "./seed-outcome.js";
import { runSeeds, type SeedRange } from "./seed-pool.js";
import { shrinkList, shrinkTestCase } from "./shrink.js";
import { fuzzSites } from "./site-clusters.js";
import { planSiteFaults } from "./site-plan.js";
import { drawTestCase, type TestCase } from "./test-case.js";

const SHRINK_RUNS = 200;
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
    return replay({ ...cluster, seed: last.seed }, false);
  }
  summarise(outcomes, (performance.now() - startedAt) / 1000);
  return 0;
}

function summarise(outcomes: readonly SeedOutcome[], seconds: number): void {
  const simulated = outcomes.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0) / 1000;
  const digest = createHash("sha256");
  for (const outcome of outcomes) digest.update(outcome.digest);
  console.log(`${outcomes.length} seeds: no invariant violated`);
  const speed = Math.round(simulated / seconds);
  console.log(`${Math.round(simulated)} simulated seconds in ${seconds.toFixed(1)} s: ${speed} per second`);
  const skipping = outcomes.filter(({ skippedChecks }) => skippedChecks.length > 0);
  console.log(`${skipping.length} seeds skipped a check, or a part of one`);
  for (const check of [...new Set(skipping.flatMap(({ skippedChecks }) => skippedChecks))].sort()) {
    const seeds = skipping.filter(({ skippedChecks }) => skippedChecks.includes(check));
    console.log(`${String(seeds.length).padStart(7)}  ${check} (--seed ${seeds[0]?.seed})`);
  }
  console.log(`digest of all traces: ${digest.digest("hex").slice(0, 16)}`);
}

/**
 * Runs one seed, and shrinks it if it fails. With `trace`, prints the whole trace instead of its end. Returns the exit
 * code: 1 for a violation, otherwise 0.
 */
export function replay(options: FuzzOptions, trace: boolean): number {
  const original = fuzz(options, productionCoreFor(options.seed));
  const { violation } = original;
  // Shrinking can take minutes, and a run that is interrupted meanwhile must not lose the seed.
  console.log(
    `seed ${options.seed}: ${violation ? `violates "${violation.rule}"; shrinking it` : "no invariant violated"}`,
  );
  const { description, result } = (options.sites ? reduceSites : reduceTestCase)(options, original);
  if (trace || violation)
    console.log(
      result
        .trace()
        .slice(trace ? 0 : -LAST_LINES)
        .join("\n"),
    );
  if (result.violation?.details.stack) console.log(result.violation.details.stack);
  console.log(`\n${result.violation ? `# Seed ${options.seed}: ${result.violation.message}\n\n` : ""}${description}`);
  return violation ? 1 : 0;
}

interface Reduced {
  readonly description: string;
  readonly result: FuzzResult;
}

function reduceTestCase(options: FuzzOptions, { violation }: FuzzResult): Reduced {
  const drawn = drawTestCase(options);
  const core = productionCoreFor(options.seed);
  const result = runTestCase(violation ? shrinkFailure(drawn, violation.rule, core) : drawn, core);
  return { description: result.scenario(), result };
}

/** Returns a smaller case that violates the same rule. */
function shrinkFailure<State>(testCase: TestCase, rule: string, core: NodeCore<State>): TestCase {
  const fails = (candidate: TestCase) => {
    try {
      return runTestCase(candidate, core).violation?.rule === rule;
    } catch (error) {
      // The candidate refers to a node or a resource that has been removed.
      if (error instanceof RangeError) return false;
      throw error;
    }
  };
  return shrinkTestCase(testCase, fails, SHRINK_RUNS);
}

/**
 * Returns the description and result of a reduced run of sites. The faults of sites follow the ticket's holder, which a
 * scenario cannot express. Only their list is shrunk.
 */
function reduceSites(options: FuzzOptions, { violation }: FuzzResult): Reduced {
  const core = productionCoreFor(options.seed);
  const drawn = planSiteFaults(siteOptions(options));
  const plan = violation
    ? shrinkList(drawn, (faults) => fuzzSitePlan(options, core, faults).violation?.rule === violation.rule)
    : drawn;
  const description = [fuzzSites(siteOptions(options)).description, ...plan.map(describeFault)].join("\n");
  return { description, result: fuzzSitePlan(options, core, plan) };
}
