/** The entry point of `crm`: runs the command given as arguments, or opens the shell if there is none. */

import { type Clock, SYSTEM_CLOCK } from "../common/clock.js";
import { ExitCode } from "../common/exit-codes.js";
import { processTerminal, type Terminal } from "../common/terminal.js";
import { Session } from "../operations/session.js";
import type { Invocation } from "./command.js";
import { reportError, runLine } from "./command-line/dispatch.js";
import { loadCommand } from "./command-line/levels.js";
import { type CommonFlags, effectiveOptions, parseTopLevelArguments } from "./command-line/parser.js";
import type { ShellOptions } from "./shell/shell.js";

/** Returns the exit code of the process. */
export async function crm(argv: readonly string[], clock = SYSTEM_CLOCK): Promise<number> {
  const terminal = processTerminal();
  try {
    if (argv[0] === "--complete")
      return await (await import("./shell/bash.js")).printCompletions(argv[1] ?? "", terminal);
    const { show, words, options, file } = parseTopLevelArguments(argv);
    if (show === "version") {
      terminal.print(`crm ${await (await import("../common/installation.js")).packageVersion()}`);
      return ExitCode.ok;
    }
    const commandWords = show === "help" ? ["help", ...words] : words;
    if (file === undefined) return await runOnce(commandWords, options, terminal, clock);
    return await openShell({ options, file, clock });
  } catch (error) {
    return reportError(error, "crm", terminal);
  }
}

/**
 * Runs a command for a tool that is an alias of it, without parsing a command line. The caller commits pending changes
 * and reports errors.
 */
export async function runCrmCommand(level: string, name: string, call: Invocation): Promise<number> {
  return (await (await loadCommand(level, name)).run(call)) ?? ExitCode.ok;
}

/** Runs a whole `crm` command line in another tool's session. Reports errors as `crm` does; returns the exit code. */
export async function runCrmLine(words: readonly string[], session: Session): Promise<number> {
  const outcome = await runLine(words, { options: session.options }, session);
  return outcome.kind === "done" ? outcome.exitCode : ExitCode.ok;
}

async function runOnce(
  words: readonly string[],
  options: CommonFlags,
  terminal: Terminal,
  clock: Clock,
): Promise<number> {
  const session = new Session(terminal, effectiveOptions(options), process.env, clock);
  try {
    const outcome = await runLine(words, { options }, session);
    if (outcome.kind === "done") return outcome.exitCode;
    if (outcome.kind === "leave") return ExitCode.ok;
    return await openShell({ options, level: outcome.level, clock });
  } finally {
    session.close();
  }
}

async function openShell(shellOptions: ShellOptions): Promise<number> {
  const isInteractive = shellOptions.file === undefined && process.stdin.isTTY && process.stdout.isTTY;
  if (isInteractive) return (await import("./shell/interactive.js")).runInteractiveShell(shellOptions);
  return (await import("./shell/shell.js")).runScript(shellOptions);
}
