/** Runs the programs that read disks. A dead SAN blocks only such a process, which is then abandoned. */

import type { Millis } from "../../core/model/duration.js";
import { type ProgramResult, runProgram } from "../builtin/programs.js";

export const TOOL_TIMEOUT_MS: Millis = 10_000;
/** The exit code for a program that is not installed. */
export const NOT_FOUND = 127;
const MAX_OUTPUT_BYTES = 4 * 2 ** 20;

export function runTool(command: readonly string[]): Promise<ProgramResult> {
  return runProgram({ environment: {}, remainingMs: TOOL_TIMEOUT_MS }, command, { keptBytes: MAX_OUTPUT_BYTES });
}

/** Returns the standard output. Throws if the program fails. */
export async function readTool(command: readonly string[]): Promise<string> {
  const result = await runTool(command);
  if (result.rc !== 0) throw new Error(describeFailure(command[0] ?? "", result));
  return result.stdout;
}

export function describeFailure(program: string, { timedOut, stderr, rc }: ProgramResult): string {
  if (timedOut) return `${program} has not answered within ${TOOL_TIMEOUT_MS / 1000} s`;
  return stderr.trim().split("\n")[0] || `${program} has exited with ${rc}`;
}
