/** Runs scenario files for the command line: compares or rewrites their output, or adds random faults. */
import { readFileSync, writeFileSync } from "node:fs";
import { describeFault } from "../faults/plan.js";
import type { SeedRange } from "../fuzz/seed-pool.js";
import { productionCore } from "../node-core.js";
import { readConfiguration } from "./configuration-text.js";
import { disturbing } from "./extra-faults.js";
import { playScenario } from "./run.js";
import { ScenarioError } from "./syntax.js";

const LAST_LINES = 40;

/** Returns the exit code: 0 if every file has the expected output, otherwise 1. */
export function playStories(files: readonly string[], rewrite: boolean, trace: boolean): number {
  return files.map((file) => playFile(file, rewrite, trace)).every((fine) => fine) ? 0 : 1;
}

function playFile(file: string, rewrite: boolean, trace: boolean): boolean {
  try {
    const text = readFileSync(file, "utf8");
    const { text: fresh, differing } = playScenario(text, productionCore, readConfiguration, trace);
    if (trace) console.log(fresh);
    else if (rewrite) writeFileSync(file, fresh);
    else
      for (const step of differing)
        console.log(
          `${file}:${step.line}: the output of "${step.verb}" differs; to see how, run with --rewrite and read git diff`,
        );
    return differing.length === 0 || rewrite || trace;
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    console.log(`${file}: ${error.message}`);
    return false;
  }
}

/** Runs each file once per seed with extra faults. Returns the exit code: 1 for a violation, otherwise 0. */
export function disturbStories(files: readonly string[], seeds: SeedRange, trace: boolean): number {
  return files.map((file) => disturbFile(file, seeds, trace)).every((fine) => fine) ? 0 : 1;
}

function disturbFile(file: string, { from, count }: SeedRange, traced: boolean): boolean {
  const disturb = disturbing(readFileSync(file, "utf8"), productionCore);
  for (let seed = from; seed < from + count; seed++) {
    const { violation, faults, trace } = disturb(seed);
    if (traced) console.log(trace().join("\n"));
    if (!violation) continue;
    console.log(`${file}: ${violation.message}\nwith these extra faults:`);
    for (const fault of faults) console.log(`  ${describeFault(fault)}`);
    if (!traced) console.log(trace().slice(-LAST_LINES).join("\n"));
    console.log(`replay: npm run sim -- ${file} --disturbed 1 --from ${seed} --trace`);
    return false;
  }
  return true;
}
