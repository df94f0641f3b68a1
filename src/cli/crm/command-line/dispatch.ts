/**
 * Runs one command line, given either as the arguments of `crm` or in the shell.
 *
 * Configuration changes are committed after each line, except at the shell's `configure` level, where they wait for
 * `commit`.
 */

import { asCommandError, errorLines, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { multiLine } from "../../common/output.js";
import type { Terminal } from "../../common/terminal.js";
import type { CommandContext, Session } from "../../operations/session.js";
import { commandName } from "../command.js";
import { preference } from "../preferences.js";
import { isQuery } from "./command-table.js";
import { joinMasked } from "./join-arguments.js";
import { loadCommand } from "./levels.js";
import {
  type CommonFlags,
  commandHelp,
  effectiveOptions,
  findTarget,
  type LineTarget,
  mergeOptions,
  parseCommandLine,
  refuseConflictingOptions,
} from "./parser.js";

/** These act on the machine or its peers without the daemon's socket, so the session cannot refuse them for a file. */
const HOST_LEVELS = ["cluster", "corosync", "setup", "report"];

export interface LineContext {
  /** The current level, or undefined at the top. */
  readonly level?: string;
  /** The options that apply to every line. */
  readonly options: CommonFlags;
  /** In the shell, each word of the line as it was written, with its quotes. */
  readonly written?: readonly string[];
}

export type LineOutcome =
  | { readonly kind: "done"; readonly exitCode: number }
  /** Enters a level, or the top level. */
  | { readonly kind: "go"; readonly level?: string }
  | { readonly kind: "leave" };

/** Runs a command line, and returns its outcome. Never throws: an error is printed and becomes the exit code. */
export async function runLine(words: readonly string[], context: LineContext, session: Session): Promise<LineOutcome> {
  let source = context.level ?? "crm";
  try {
    const target = findTarget(words, context.level);
    if (target.kind === "command") source = [target.level, target.name].filter(Boolean).join(".");
    return await runTarget(target, context, session);
  } catch (error) {
    return { kind: "done", exitCode: reportError(error, source, session.terminal) };
  }
}

/**
 * Prints an error as `ERROR: SOURCE: message` and returns its exit code. `source` is the command, as in `node.fence`.
 */
export function reportError(error: unknown, source: string, terminal: Terminal): number {
  const commandError = asCommandError(error);
  for (const line of errorLines(commandError)) terminal.printError(`ERROR: ${source}: ${line}`);
  return commandError.exitCode;
}

async function runTarget(target: LineTarget, context: LineContext, session: Session): Promise<LineOutcome> {
  switch (target.kind) {
    case "go":
    case "leave":
      return target;
    case "help":
      session.print((await (await import("./help.js")).formatHelp(target.words)).map(multiLine));
      return { kind: "done", exitCode: ExitCode.ok };
    case "list":
      session.print((await import("./help.js")).formatCommandNames(context.level));
      return { kind: "done", exitCode: ExitCode.ok };
    case "command":
      return { kind: "done", exitCode: await runCommand(target, context, session) };
  }
}

async function runCommand(
  { level, name, rest }: Extract<LineTarget, { kind: "command" }>,
  context: LineContext,
  session: Session,
): Promise<number> {
  const fullName = commandName(level, name);
  const command = await loadCommand(level, name);
  const parsed = parseCommandLine(fullName, command, rest, context.written?.slice(-rest.length));
  if (parsed.help) {
    session.print([multiLine(commandHelp(fullName, command))]);
    return ExitCode.ok;
  }
  if (HOST_LEVELS.includes(level ?? name)) session.refuseFile();
  const isStaged = context.level === "configure" && level === "configure" && name !== "commit";
  if (isStaged && parsed.common.dryRun)
    throw usageError("changes at this level wait for `commit`: use `commit --dry-run`");
  // In a script, the options of a line override those of the whole script.
  if (!context.written) refuseConflictingOptions(context.options, parsed.common);
  const options = effectiveOptions(mergeOptions(context.options, parsed.common));
  session.beginCommand({ ...options, isQuery: isQuery(level, name) });
  // Child processes and `configure edit` find the editor in VISUAL.
  process.env.VISUAL = preference("editor") || process.env.VISUAL || "";
  const line = session.options.comment ?? joinMasked(fullName, rest);
  const call = { args: parsed.args, written: parsed.written, line, options: parsed.commandOptions, session, isStaged };
  return session.runCommand(async () => {
    const run = async () => (await command.run(call)) ?? ExitCode.ok;
    const exitCode = context.level === "configure" ? await run() : await runAndCommit(run, session);
    await reportOutcome(call);
    return exitCode;
  });
}

/** Reports on the set-ups that a command has added or changed, and with `--wait` on everything that it has asked for. */
export async function reportOutcome(call: CommandContext): Promise<void> {
  const { session } = call;
  if (session.unreviewedSetups.length > 0)
    await (await import("../setup/review.js")).reviewSetups(call, session.unreviewedSetups);
  if (!session.options.wait || !session.hasChanged || session.isResultChecked) return;
  await (await import("../../operations/changes/result.js")).requireResult(session);
}

/** Discards the changes on failure, because outside the `configure` level they cannot be corrected. */
async function runAndCommit(run: () => Promise<number>, session: Session): Promise<number> {
  try {
    const exitCode = await run();
    await session.pendingChanges.commit();
    return exitCode;
  } finally {
    session.pendingChanges.discard();
  }
}
