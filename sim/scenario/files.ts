/** Runs scenario files for the command line: compares or rewrites their output, or adds random faults. */
import { readFileSync, writeFileSync } from "node:fs";
import { checkingSkippedHooks } from "../checks/skipped-hooks.js";
import { describeFault } from "../faults/plan.js";
import type { SeedRange } from "../fuzz/seed-pool.js";
import { productionCore } from "../node-core.js";
import { readConfiguration } from "./configuration-text.js";
import { withExtraFaults } from "./extra-faults.js";
import { runScenario } from "./run.js";
import { ScenarioError } from "./syntax.js";

const LAST_LINES = 40;
/** With this check, a scenario that the fuzzer has printed fails as its seed did. */
const CORE = checkingSkippedHooks(productionCore);

/** Returns the exit code: 0 if every file has the expected output, otherwise 1. */
export function runScenarioFiles(files: readonly string[], rewrite: boolean, trace: boolean): number {
  return files.map((file) => runFile(file, rewrite, trace)).every((passed) => passed) ? 0 : 1;
}

function runFile(file: string, rewrite: boolean, trace: boolean): boolean {
  try {
    const text = readFileSync(file, "utf8");
    const { text: actual, differing, changedSkips } = runScenario(text, CORE, readConfiguration, trace);
    // Also with --rewrite, so that a new exemption does not hide in a large diff.
    for (const message of changedSkips) console.log(`${file}: ${message}`);
    if (trace) console.log(actual);
    else if (rewrite) writeFileSync(file, actual);
    else
      for (const step of differing)
        console.log(`${file}:${step.line}: "${step.verb}" has different output; see --rewrite and git diff`);
    return differing.length === 0 || rewrite || trace;
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    console.log(`${file}: ${error.message}`);
    return false;
  }
}

/** Runs each file once per seed with extra faults. Returns the exit code: 1 for a violation, otherwise 0. */
export function runFilesWithExtraFaults(files: readonly string[], seeds: SeedRange, trace: boolean): number {
  return files.map((file) => runFileWithExtraFaults(file, seeds, trace)).every((passed) => passed) ? 0 : 1;
}

function runFileWithExtraFaults(file: string, { from, count }: SeedRange, printTrace: boolean): boolean {
  const run = withExtraFaults(readFileSync(file, "utf8"), CORE);
  for (let seed = from; seed < from + count; seed++) {
    const { violation, faults, trace } = run(seed);
    if (printTrace) console.log(trace().join("\n"));
    if (!violation) continue;
    console.log(`${file}: ${violation.message}\nwith these extra faults:`);
    for (const fault of faults) console.log(`  ${describeFault(fault)}`);
    if (!printTrace) console.log(trace().slice(-LAST_LINES).join("\n"));
    console.log(`replay: npm run sim -- ${file} --extra-faults 1 --from ${seed} --trace`);
    return false;
  }
  return true;
}
