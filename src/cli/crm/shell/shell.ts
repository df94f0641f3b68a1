/**
 * The shell: one command line after the other, over one connection. Typed by a person, or read from a file or a pipe.
 *
 * A person is prompted, and goes on after an error. A file ends with its first error, unless that is forced. What was changed at the
 * level `configure` and waits for `commit` when the level is left: a person is asked; a file that came so far means it; and after an
 * error it is dropped.
 */

import { ExitCode } from "../../common/exit-codes.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { effectiveOptions, type GivenOptions } from "../command-line.js";
import { complain, type Outcome, runLine, waitIfAsked } from "../line.js";
import { type Lines, linesOf, nextWords } from "./lines.js";

export interface Start {
  readonly options: GivenOptions;
  readonly level?: string | undefined;
  /** `-` is standard input, which is also read where it is no terminal. */
  readonly file?: string;
}

/** What differs between a person and a file. */
export interface Manner {
  readonly stopsAtErrors: boolean;
  /** A script cannot correct a draft whose implicit commit failed, so the draft is dropped, not committed again. */
  readonly isScript?: boolean;
  prompt(level: string | undefined): Promise<string>;
  /** What becomes of changes that were not committed. */
  uncommitted(): Promise<"commit" | "drop" | "stay">;
}

/** The exit code of the process. */
export async function openShell(start: Start): Promise<number> {
  const { options, file } = start;
  if (file === undefined && process.stdin.isTTY && process.stdout.isTTY) {
    return (await import("./typed-shell.js")).openTypedShell(start);
  }
  const manner: Manner = {
    stopsAtErrors: !options.force,
    isScript: true,
    prompt: async () => "",
    uncommitted: async () => (options.no ? "drop" : "commit"),
  };
  const session = new Session(processTerminal(), effectiveOptions(options));
  return new Shell(linesOf(file ?? "-"), manner, session, start).run();
}

export class Shell {
  private readonly options: GivenOptions;
  private level: string | undefined;

  constructor(
    private readonly lines: Lines,
    private readonly manner: Manner,
    private readonly session: Session,
    { options, level }: Start,
  ) {
    this.options = options;
    this.level = level;
  }

  /** Answers with the exit code of the first line that failed, unless the outcome of any line is unknown. */
  async run(): Promise<number> {
    let failure: number = ExitCode.ok;
    try {
      for (;;) {
        const outcome = await this.next();
        if (outcome.kind === "leave") return failure;
        if (outcome.kind === "go") this.level = outcome.level;
        else if (outcome.exitCode !== ExitCode.ok) {
          if (failure === ExitCode.ok || outcome.exitCode === ExitCode.outcomeUnknown) failure = outcome.exitCode;
          if (this.manner.stopsAtErrors) return failure;
        }
      }
    } finally {
      if (this.session.draft.isChanged) this.session.warn("what was not committed is dropped");
      this.lines.close();
      this.session.close();
    }
  }

  private async next(): Promise<Outcome> {
    try {
      const words = await nextWords(this.lines, await this.manner.prompt(this.level));
      if (words?.length === 0) return { kind: "done", exitCode: ExitCode.ok };
      const place = { options: this.options, ...(this.level === undefined ? {} : { level: this.level }) };
      const outcome = words ? await runLine(words, place, this.session) : ({ kind: "leave" } as const);
      const stays = outcome.kind === "done" || (outcome.kind === "go" && outcome.level === this.level);
      return stays || (await this.settleChanges()) ? outcome : { kind: "done", exitCode: ExitCode.ok };
    } catch (error) {
      return { kind: "done", exitCode: complain(error, this.level ?? "crm", this.session.terminal) };
    }
  }

  /** Before the level is left; false when it is not. */
  private async settleChanges(): Promise<boolean> {
    const { draft } = this.session;
    this.session.begin(effectiveOptions(this.options));
    const choice = draft.isChanged ? await this.manner.uncommitted() : "commit";
    if (choice === "commit") {
      await draft.commit().finally(() => this.manner.isScript && draft.discard());
      await this.session.runCommand(() => waitIfAsked(this.session));
    }
    if (choice === "drop") draft.discard();
    return choice !== "stay";
  }
}
