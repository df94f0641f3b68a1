/** `crm_simulate --profile`: times the scheduler on each XML file in a directory. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { runScheduler } from "../../core/scheduler/pipeline.js";
import { asCommandError, CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { readSource } from "../operations/simulation/source.js";

/**
 * Prints one line per file, with the total seconds for `runCount` runs. Continues after a file that fails, and returns
 * the exit code of the first failure.
 */
export async function profileDirectory(
  directory: string,
  runCount: number,
  print: (line: string) => void,
): Promise<number> {
  let exitCode: number = ExitCode.ok;
  print("Timings:");
  for (const name of listXmlFiles(directory)) {
    const path = join(directory, name);
    try {
      print(`  * Testing ${path} ... ${(await measureSchedulerSeconds(path, runCount)).toFixed(2)} secs`);
    } catch (error) {
      const failure = asCommandError(error);
      print(`  * Testing ${path} ... ${failure.message}`);
      exitCode ||= failure.exitCode;
    }
  }
  return exitCode;
}

async function measureSchedulerSeconds(path: string, runCount: number): Promise<number> {
  const { input } = await readSource({ kind: "file", path }, false);
  const startMs = performance.now();
  for (let run = 0; run < runCount; run++) runScheduler(input);
  return (performance.now() - startMs) / 1000;
}

function listXmlFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory)
      .filter((name) => name.endsWith(".xml"))
      .sort();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.noInput, `cannot read ${directory}: ${reason}`);
  }
}
