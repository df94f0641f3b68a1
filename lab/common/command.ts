/** Runs external programs and captures their output for error messages. */
import { type ChildProcess, spawn } from "node:child_process";
import type { Millis } from "../../src/core/model/duration.js";

export class LabError extends Error {
  override readonly name = "LabError";
}

export interface CommandResult {
  /** 137 (128 + SIGKILL) if any signal killed the program. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The program is killed after this time; default 60 s. */
  readonly timeoutMs?: Millis;
}

/** Runs a program and returns its result, whatever the exit code. Rejects only if it cannot be started. */
export function run(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  const child = spawn(argv[0] ?? "", argv.slice(1), { env: { ...process.env, ...options.env } });
  const timer = setTimeout(() => child.kill("SIGKILL"), options.timeoutMs ?? 60_000);
  return collectResult(child, options.input).finally(() => clearTimeout(timer));
}

/** Runs a program and returns its standard output. Rejects with its error output on a non-zero exit code. */
export async function runOrFail(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const result = await run(argv, options);
  if (result.code !== 0) {
    const output = (result.stderr || result.stdout).trim();
    throw new LabError(`${argv.join(" ")}: exit code ${result.code}${output ? `: ${output}` : ""}`);
  }
  return result.stdout;
}

const EXIT_KILLED = 128 + 9;

function collectResult(child: ChildProcess, input: string | undefined): Promise<CommandResult> {
  const output = { stdout: "", stderr: "" };
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    output.stdout += text;
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    output.stderr += text;
  });
  // Ignore EPIPE from a program that exits without reading its input: the exit code reports the failure.
  child.stdin?.on("error", () => undefined).end(input ?? "");
  return new Promise((resolve, reject) => {
    child.once("error", (error) => reject(new LabError(`cannot run ${child.spawnfile}: ${error.message}`)));
    child.once("close", (code) => resolve({ code: code ?? EXIT_KILLED, ...output }));
  });
}
