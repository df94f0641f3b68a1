/**
 * `crm_simulate` shows what the cluster would do. It runs the daemon's scheduler, and with -S executes the transition
 * against a simulated status. The real cluster is never changed.
 */

import { writeSync } from "node:fs";
import { asCommandError, errorLines } from "../common/command-error.js";
import { formatHelp } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { formatOutput, multiLine, type Output } from "../common/output.js";
import { CRM_SIMULATE, readSimulateOptions, type SimulateOptions } from "../operations/simulation/options.js";

/** Returns the exit code. */
export async function crmSimulate(argv: readonly string[]): Promise<number> {
  try {
    return await run(readSimulateOptions(argv));
  } catch (error) {
    const failure = asCommandError(error);
    for (const line of errorLines(failure)) write(2, [`crm_simulate: ${line}`]);
    return failure.exitCode;
  }
}

async function run(options: SimulateOptions): Promise<number> {
  if (options.show === "help") {
    write(1, [multiLine(formatHelp(CRM_SIMULATE))]);
    return ExitCode.ok;
  }
  if (options.show === "version") {
    const { packageVersion } = await import("../common/installation.js");
    write(1, [`crm_simulate ${await packageVersion()}`]);
    return ExitCode.ok;
  }
  const { simulateCluster } = await import("../operations/simulation/simulation.js");
  const { errorLines: diagnostics, lines, exitCode } = await simulateCluster(options);
  write(2, diagnostics);
  write(1, lines);
  return exitCode;
}

/** Writes synchronously, retrying while a pipe is full. A closed pipe is not an error. */
function write(fileDescriptor: 1 | 2, lines: readonly Output[]): void {
  let remaining = Buffer.from(lines.map((line) => formatOutput(line)).join(""));
  while (remaining.length > 0) {
    try {
      remaining = remaining.subarray(writeSync(fileDescriptor, remaining));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EPIPE") return;
      if (code !== "EAGAIN") throw error;
    }
  }
}
