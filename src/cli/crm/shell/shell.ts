/**
 * The crm shell: runs commands from a terminal, a file or a pipe over one connection.
 *
 * An interactive shell continues after an error, and asks about pending changes when the user leaves the `configure`
 * level. A script commits them at that point. It stops at the first error (unless forced) and discards them.
 */

import type { Clock } from "../../common/clock.js";
import { CommandEnded } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { type LineOutcome, reportError, reportOutcome, runLine } from "../command-line/dispatch.js";
import { type CommonFlags, effectiveOptions } from "../command-line/parser.js";
import { fileInput, type LineSource, readCommand } from "./input.js";

export interface ShellOptions {
  readonly options: CommonFlags;
  readonly level?: string | undefined;
  /** The script to run. `-` is standard input, which is also the default when that is not a terminal. */
  readonly file?: string;
  readonly clock?: Clock;
}

/** The behaviour that differs between interactive use and scripts. */
export interface ShellMode {
  readonly stopsAtErrors: boolean;
  /** A script cannot correct changes whose implicit commit failed, so they are discarded instead of committed again. */
  readonly isScript?: boolean;
  prompt(level: string | undefined): Promise<string>;
  /** Decides what to do with pending changes when the level is left. */
  uncommitted(): Promise<"commit" | "drop" | "stay">;
}

/** Runs the commands of a file or a pipe. Returns the exit code of the process. */
export async function runScript(shellOptions: ShellOptions): Promise<number> {
  const { options, file, clock } = shellOptions;
  const mode: ShellMode = {
    stopsAtErrors: !options.force,
    isScript: true,
    prompt: async () => "",
    uncommitted: async () => (options.no ? "drop" : "commit"),
  };
  const session = new Session(
    { ...processTerminal(), progress: undefined },
    effectiveOptions(options),
    process.env,
    clock,
  );
  return new Shell(fileInput(file ?? "-"), mode, session, shellOptions).run();
}

export class Shell {
  private readonly options: CommonFlags;
  private level: string | undefined;

  constructor(
    private readonly lines: LineSource,
    private readonly mode: ShellMode,
    private readonly session: Session,
    { options, level }: ShellOptions,
  ) {
    this.options = options;
    this.level = level;
  }

  /** Returns the exit code of the first failed line, or `outcomeUnknown` if any line had an unknown outcome. */
  async run(): Promise<number> {
    let exitCode: number = ExitCode.ok;
    try {
      for (;;) {
        const outcome = await this.next();
        if (outcome.kind === "leave") return exitCode;
        if (outcome.kind === "go") this.level = outcome.level;
        else if (outcome.exitCode !== ExitCode.ok) {
          if (exitCode === ExitCode.ok || outcome.exitCode === ExitCode.outcomeUnknown) exitCode = outcome.exitCode;
          if (this.mode.stopsAtErrors) return exitCode;
        }
        if (this.mode.isScript && this.session.interruption.hasOccurred) return exitCode || ExitCode.error;
      }
    } finally {
      if (this.session.pendingChanges.hasChanges) this.session.warn("discarded the uncommitted changes");
      this.lines.close();
      this.session.close();
    }
  }

  private async next(): Promise<LineOutcome> {
    try {
      const words = await readCommand(this.lines, await this.mode.prompt(this.level));
      if (words?.length === 0) return { kind: "done", exitCode: ExitCode.ok };
      const written = words?.map(({ text, source = text }) => source) ?? [];
      const context = { options: this.options, written, ...(this.level === undefined ? {} : { level: this.level }) };
      const texts = words?.map(({ text }) => text);
      const outcome = texts ? await runLine(texts, context, this.session) : ({ kind: "leave" } as const);
      const staysAtLevel = outcome.kind === "done" || (outcome.kind === "go" && outcome.level === this.level);
      return staysAtLevel || (await this.resolvePendingChanges()) ? outcome : { kind: "done", exitCode: ExitCode.ok };
    } catch (error) {
      return { kind: "done", exitCode: reportError(error, this.level ?? "crm", this.session.terminal) };
    }
  }

  /** Commits or discards pending changes before leaving the level. Returns false if the user chooses to stay. */
  private async resolvePendingChanges(): Promise<boolean> {
    const { pendingChanges } = this.session;
    this.session.beginCommand(effectiveOptions(this.options));
    const choice = pendingChanges.hasChanges ? await this.mode.uncommitted() : "commit";
    if (choice === "commit") {
      await pendingChanges
        .commit()
        .catch((error: unknown) => {
          if (!(error instanceof CommandEnded && error.exitCode === ExitCode.ok)) throw error;
          pendingChanges.discard();
        })
        .finally(() => this.mode.isScript && pendingChanges.discard());
      await this.session.runCommand(() => reportOutcome({ session: this.session, line: "crm configure commit" }));
    }
    if (choice === "drop") pendingChanges.discard();
    return choice !== "stay";
  }
}
