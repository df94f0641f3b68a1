/** `crm_simulate --profile`: times the scheduler on each XML file in a directory. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { runScheduler } from "../../core/scheduler/pipeline.js";
import { asCommandError, CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { readSource } from "../operations/simulation/source.js";

/** Prints one line per file and continues after a file that fails. Returns the exit code of the first failure. */
export async function profileDirectory(
  directory: string,
  repeat: number,
  print: (line: string) => void,
): Promise<number> {
  let exitCode: number = ExitCode.ok;
  print("Timings:");
  for (const name of xmlFiles(directory)) {
    const path = join(directory, name);
    try {
      print(`  * Testing ${path} ... ${(await timeScheduler(path, repeat)).toFixed(2)} secs`);
    } catch (error) {
      const failure = asCommandError(error);
      print(`  * Testing ${path} ... ${failure.message}`);
      exitCode ||= failure.exitCode;
    }
  }
  return exitCode;
}

async function timeScheduler(path: string, repeat: number): Promise<number> {
  const { input } = await readSource({ kind: "file", path }, false);
  const begin = performance.now();
  for (let time = 0; time < repeat; time++) runScheduler(input);
  return (performance.now() - begin) / 1000;
}

function xmlFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory)
      .filter((name) => name.endsWith(".xml"))
      .sort();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.noInput, `cannot read ${directory}: ${reason}`);
  }
}
