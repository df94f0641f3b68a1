/** Mutation testing: runs seeds against each mutant core until an invariant catches it. */

import { MUTANTS, type Mutant } from "./mutants.js";
import type { FuzzOptions } from "./options.js";
import { runSeeds } from "./seed-pool.js";

export interface Detection {
  readonly rule: string;
  /** The number of seeds that ran until the mutant was caught, starting with seed 1. */
  readonly seeds: number;
}

type ClusterOptions = Omit<FuzzOptions, "seed">;

/** Prints a table. Returns the exit code: 0 if every mutant was caught within `maxSeeds` seeds, otherwise 1. */
export async function testMutants(cluster: ClusterOptions, maxSeeds: number, workers: number): Promise<number> {
  console.log(formatRow("mutant", "breaks", "defect", "caught by", "seeds"));
  let uncaughtCount = 0;
  for (const mutant of MUTANTS) {
    const caught = await testMutant(mutant, cluster, maxSeeds, workers);
    if (!caught) uncaughtCount++;
    const { name, invariant, defect } = mutant;
    console.log(formatRow(name, invariant, defect, caught?.rule ?? "NOT CAUGHT", String(caught?.seeds ?? maxSeeds)));
  }
  return uncaughtCount === 0 ? 0 : 1;
}

/** Runs seeds until the mutant violates the invariant that it targets. Other violations are ignored. */
export async function testMutant(
  mutant: Mutant,
  cluster: ClusterOptions,
  maxSeeds: number,
  workers: number,
): Promise<Detection | undefined> {
  const options = { workers, core: mutant.name, rule: mutant.invariant };
  const outcomes = await runSeeds(
    { from: 1, count: maxSeeds, select: mutant.select },
    { ...cluster, sites: mutant.invariant === "S10" },
    options,
  );
  const rule = outcomes.at(-1)?.violatedRule;
  return rule?.startsWith(mutant.invariant) ? { rule, seeds: outcomes.length } : undefined;
}

function formatRow(mutant: string, invariant: string, defect: string, rule: string, seeds: string): string {
  return `${mutant.padEnd(25)} ${invariant.padEnd(6)} ${defect.padEnd(62)} ${rule.padEnd(42)} ${seeds.padStart(5)}`;
}
