/** The definition of a benchmark: numeric options, a function that runs in a lab, and its results. */
import type { Lab } from "../lab.js";
import type { Series } from "./series.js";

export interface Setting {
  readonly description: string;
  readonly defaults: readonly number[];
  readonly min: number;
  readonly max: number;
}

export type Settings = Readonly<Record<string, Setting>>;
export type Values<S extends Settings> = { readonly [Name in keyof S]: readonly number[] };

export interface BenchResult {
  readonly series: readonly Series[];
  /** Failed checks, one line each. */
  readonly problems: readonly string[];
  /** Markdown that is shown instead of the summaries of the series. */
  readonly report?: string;
}

export interface Bench {
  readonly description: string;
  readonly settings: Settings;
  /** Whether `--publish` can write the report to the section of benchmarks/README.md with the benchmark's name. */
  readonly publishable?: boolean;
  /** Runs before the lab is entered, while a mirror can still be reached. */
  prepare?(): Promise<void>;
  run(lab: Lab, values: Readonly<Record<string, readonly number[]>>, log: Log): Promise<BenchResult>;
}

/** Prints one line of progress. */
export type Log = (line: string) => void;

/** Defines a benchmark. The `values` argument of `run` is typed with one entry per setting. */
export function defineBench<S extends Settings>(
  description: string,
  settings: S,
  run: (lab: Lab, values: Values<S>, log: Log) => Promise<BenchResult>,
): Bench {
  return { description, settings, run: (lab, values, log) => run(lab, values as Values<S>, log) };
}
