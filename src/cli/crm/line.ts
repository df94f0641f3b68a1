/**
 * One line of words, carried out: the one that is typed behind `crm`, and each that is typed in the shell.
 *
 * Changes of the configuration are committed with their line; at the level `configure` of the shell they wait for `commit`.
 */
import { asCommandError, errorLines } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Terminal } from "../common/terminal.js";
import type { Session } from "../operations/session.js";
import { commandName } from "./command.js";
import {
  bothSides,
  commandHelp,
  effectiveOptions,
  findTarget,
  type GivenOptions,
  parseCommandLine,
  type Target,
} from "./command-line.js";
import { loadCommand } from "./levels.js";
import { preference } from "./preferences.js";
import { shownLine } from "./typed-line.js";

export interface Place {
  /** Where the line was typed; none at the top. */
  readonly level?: string;
  /** Options that hold for every line. */
  readonly options: GivenOptions;
}

export type Outcome =
  | { readonly kind: "done"; readonly exitCode: number }
  /** To that level, or to the top. */
  | { readonly kind: "go"; readonly level?: string }
  | { readonly kind: "leave" };

/** What goes wrong is said, and is the exit code. */
export async function runLine(words: readonly string[], place: Place, session: Session): Promise<Outcome> {
  let at = place.level ?? "crm";
  try {
    const target = findTarget(words, place.level);
    if (target.kind === "command") at = [target.level, target.name].filter(Boolean).join(".");
    return await carryOut(target, place, session);
  } catch (error) {
    return { kind: "done", exitCode: complain(error, at, session.terminal) };
  }
}

/** Answers with the exit code that belongs to it. */
export function complain(error: unknown, at: string, terminal: Terminal): number {
  const known = asCommandError(error);
  for (const line of errorLines(known)) terminal.complain(`ERROR: ${at}: ${line}`);
  return known.exitCode;
}

async function carryOut(target: Target, place: Place, session: Session): Promise<Outcome> {
  switch (target.kind) {
    case "go":
    case "leave":
      return target;
    case "help":
      session.print(await (await import("./help.js")).helpLines(target.words));
      return { kind: "done", exitCode: ExitCode.ok };
    case "list":
      session.print((await import("./help.js")).nameLines(place.level));
      return { kind: "done", exitCode: ExitCode.ok };
    case "command":
      return { kind: "done", exitCode: await runCommand(target, place, session) };
  }
}

async function runCommand(
  { level, name, rest }: Extract<Target, { kind: "command" }>,
  place: Place,
  session: Session,
): Promise<number> {
  const fullName = commandName(level, name);
  const command = await loadCommand(level, name);
  const parsed = parseCommandLine(fullName, command, rest);
  if (parsed.help) {
    session.print([commandHelp(fullName, command).trimEnd()]);
    return ExitCode.ok;
  }
  session.begin(effectiveOptions(bothSides(place.options, parsed.common)));
  // Where every program looks for it.
  process.env.VISUAL = preference("editor") || process.env.VISUAL || "";
  const line = session.options.comment ?? shownLine([fullName, ...rest]);
  const call = { words: parsed.words, line, options: parsed.own, session };
  return session.runCommand(async () => {
    const exitCode =
      place.level === "configure" ? await command.run(call) : await runAndCommit(() => command.run(call), session);
    await waitIfAsked(session);
    return exitCode;
  });
}

export async function waitIfAsked(session: Session): Promise<void> {
  if (session.options.wait && session.hasChanged)
    await (await import("../operations/wait-idle.js")).waitUntilSettled(session);
}

/** What is refused is not kept: there is no level at which it could be mended. */
async function runAndCommit(run: () => Promise<number>, session: Session): Promise<number> {
  try {
    const exitCode = await run();
    await session.draft.commit();
    return exitCode;
  } finally {
    session.draft.discard();
  }
}
