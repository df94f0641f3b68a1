/**
 * Runs many seeds on worker threads.
 *
 * The result does not depend on the number of workers: outcomes are returned in seed order, and end with the first seed
 * that violates an invariant.
 */
import { Worker } from "node:worker_threads";
import { findCore } from "./mutants.js";
import type { FuzzOptions } from "./options.js";
import { runSeed, type SeedOutcome } from "./seed-outcome.js";
import type { Selector } from "./selectors.js";
import { drawTestCase } from "./test-case.js";

export interface SeedRange {
  readonly from: number;
  readonly count: number;
  /** Skips the seeds whose test case it rejects, without counting them. */
  readonly select?: Selector;
}

export interface PoolOptions {
  readonly workers: number;
  /** `production`, or the name of a mutant. */
  readonly core: string;
  /** Only a violated rule with this prefix ends the search. By default any rule does. */
  readonly rule?: string;
  /** Called for each finished seed, in any order. */
  readonly onDone?: (outcome: SeedOutcome) => void;
}

const MAX_SKIPPED_SEEDS = 100_000;

type ClusterOptions = Omit<FuzzOptions, "seed">;

/** Returns the outcomes in seed order, up to and including the first matching violation. */
export async function runSeeds(
  range: SeedRange,
  cluster: ClusterOptions,
  options: PoolOptions,
): Promise<readonly SeedOutcome[]> {
  const queue = new SeedQueue(matchingSeeds(range, cluster), options.rule ?? "");
  const onOutcome = (outcome: SeedOutcome) => {
    queue.done(outcome);
    options.onDone?.(outcome);
  };
  findCore(options.core);
  const threads = Math.min(options.workers, range.count);
  if (threads <= 1) runInMainThread(queue, cluster, options.core, onOutcome);
  else await Promise.all(Array.from({ length: threads }, () => runInThread(queue, cluster, options.core, onOutcome)));
  return queue.outcomes();
}

/**
 * Yields the seeds whose test cases `select` accepts. Throws a RangeError if `select` rejects very many seeds in a row.
 */
function* matchingSeeds({ from, count, select }: SeedRange, cluster: ClusterOptions): Generator<number, undefined> {
  for (let seed = from, found = 0, lastFound = from; found < count; seed++) {
    if (seed - lastFound > MAX_SKIPPED_SEEDS) throw new RangeError("no seed draws a matching scenario");
    if (select && !select(drawTestCase({ ...cluster, seed }))) continue;
    found++;
    lastFound = seed;
    yield seed;
  }
}

function runInMainThread(
  queue: SeedQueue,
  cluster: ClusterOptions,
  core: string,
  onOutcome: (outcome: SeedOutcome) => void,
): void {
  for (let seed = queue.next(); seed !== undefined; seed = queue.next()) {
    onOutcome(runSeed({ ...cluster, seed }, findCore(core, seed)));
  }
}

function runInThread(
  queue: SeedQueue,
  cluster: ClusterOptions,
  core: string,
  onOutcome: (outcome: SeedOutcome) => void,
): Promise<unknown> {
  const worker = new Worker(new URL("./seed-worker.js", import.meta.url), { workerData: { core } });
  return new Promise((resolve, reject) => {
    const sendNextSeed = () => {
      const seed = queue.next();
      if (seed === undefined) worker.terminate().then(resolve, reject);
      else worker.postMessage({ ...cluster, seed });
    };
    worker.on("error", reject);
    worker.on("message", (outcome: SeedOutcome) => {
      onOutcome(outcome);
      sendNextSeed();
    });
    sendNextSeed();
  });
}

/** Hands out seeds, but none above a seed that has failed. */
class SeedQueue {
  readonly #outcomes: SeedOutcome[] = [];
  #last = Number.POSITIVE_INFINITY;

  constructor(
    private readonly seeds: Iterator<number, undefined>,
    private readonly rule: string,
  ) {}

  next(): number | undefined {
    return this.#last === Number.POSITIVE_INFINITY ? this.seeds.next().value : undefined;
  }

  done(outcome: SeedOutcome): void {
    this.#outcomes.push(outcome);
    if (outcome.violatedRule?.startsWith(this.rule)) this.#last = Math.min(this.#last, outcome.seed);
  }

  outcomes(): readonly SeedOutcome[] {
    return this.#outcomes.filter(({ seed }) => seed <= this.#last).sort((a, b) => a.seed - b.seed);
  }
}
