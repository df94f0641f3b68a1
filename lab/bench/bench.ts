/** The definition of a benchmark: numeric options, a function that runs in a lab, and its results. */
import type { Lab } from "../lab.js";
import type { Series } from "./series.js";

export interface Setting {
  readonly about: string;
  readonly byDefault: readonly number[];
  readonly least: number;
  readonly most: number;
}

export type Settings = Readonly<Record<string, Setting>>;
export type Values<S extends Settings> = { readonly [Name in keyof S]: readonly number[] };

export interface Findings {
  readonly series: readonly Series[];
  /** Failed checks, one line each. */
  readonly problems: readonly string[];
}

export interface Bench {
  readonly about: string;
  readonly settings: Settings;
  run(lab: Lab, values: Readonly<Record<string, readonly number[]>>, say: Say): Promise<Findings>;
}

/** Prints one line of progress. */
export type Say = (line: string) => void;

/** Types the `values` argument of `run` by the names of the settings. */
export function defineBench<S extends Settings>(
  about: string,
  settings: S,
  run: (lab: Lab, values: Values<S>, say: Say) => Promise<Findings>,
): Bench {
  return { about, settings, run: (lab, values, say) => run(lab, values as Values<S>, say) };
}
