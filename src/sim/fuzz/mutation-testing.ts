/** Mutation testing: runs seeds against each mutant core until an invariant catches it. */
import type { FuzzOptions } from "./cluster.js";
import { MUTANTS, type Mutant } from "./mutants.js";
import { runSeeds } from "./seed-pool.js";

export interface Caught {
  readonly rule: string;
  /** The number of seeds that it took, counted from seed 1. */
  readonly seeds: number;
}

type Kind = Omit<FuzzOptions, "seed">;

/** Prints a table. Returns the exit code: 0 if every mutant was caught within `bound` seeds, otherwise 1. */
export async function hunt(kind: Kind, bound: number, workers: number): Promise<number> {
  console.log(row("mutant", "breaks", "defect", "caught by", "seeds"));
  let escaped = 0;
  for (const mutant of MUTANTS) {
    const caught = await pursue(mutant, kind, bound, workers);
    if (!caught) escaped++;
    const { name, promise, fault } = mutant;
    console.log(row(name, promise, fault, caught?.rule ?? "NOT CAUGHT", String(caught?.seeds ?? bound)));
  }
  return escaped === 0 ? 0 : 1;
}

/** Runs seeds until the mutant violates the invariant that it targets. Other violations are ignored. */
export async function pursue(mutant: Mutant, kind: Kind, bound: number, workers: number): Promise<Caught | undefined> {
  const options = { workers, core: mutant.name, rule: mutant.promise };
  const outcomes = await runSeeds({ from: 1, count: bound }, { ...kind, ...mutant.kind }, options);
  const rule = outcomes.at(-1)?.broken;
  return rule?.startsWith(mutant.promise) ? { rule, seeds: outcomes.length } : undefined;
}

function row(mutant: string, promise: string, fault: string, rule: string, seeds: string): string {
  return `${mutant.padEnd(25)} ${promise.padEnd(6)} ${fault.padEnd(62)} ${rule.padEnd(42)} ${seeds.padStart(5)}`;
}
