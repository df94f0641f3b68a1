/** The interactive shell, with a prompt such as `crm(live/lb1)resource# `. */

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { replaceFile, writePrivateFile } from "../../../agents/safe-path.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { ExitCode } from "../../common/exit-codes.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { effectiveOptions } from "../command-line/parser.js";
import { complete } from "./completion.js";
import { completionSource } from "./completion-source.js";
import { type CommandHistory, ReadlineInput } from "./readline-input.js";
import { Shell, type ShellOptions } from "./shell.js";

const MAX_LINES = 1000;
const MAX_LINE_LENGTH = 4096;

/** Runs the shell until the user leaves it. Always returns 0, because the user has already seen any errors. */
export async function runInteractiveShell(shellOptions: ShellOptions): Promise<number> {
  let currentLevel = shellOptions.level;
  const input = new ReadlineInput(
    (line) => complete(line, currentLevel, () => completionSource(session)),
    loadHistory(),
  );
  const session = new Session(input.terminal(processTerminal()), effectiveOptions(shellOptions.options));
  const label = new PromptLabel(session);
  const mode = {
    stopsAtErrors: false,
    prompt: async (level?: string) => {
      currentLevel = level;
      session.isInterrupted = false;
      return `crm(${await label.text()})${level ?? ""}# `;
    },
    uncommitted: () => askToCommit(session),
  };
  const interrupt = () => {
    session.info("interrupted; requests already sent to the cluster will still be carried out");
    // A command with a handler of its own undoes its steps, for which it needs the daemon.
    session.isInterrupted = process.listenerCount("SIGINT") === 1;
    session.close();
  };
  process.on("SIGINT", interrupt);
  await new Shell(input, mode, session, shellOptions).run();
  process.off("SIGINT", interrupt);
  return ExitCode.ok;
}

class PromptLabel {
  /** The name of the local node, once the daemon has reported it. */
  private name: string | undefined;

  constructor(private readonly session: Session) {}

  /**
   * Returns the part of the prompt in parentheses. While the daemon is unreachable, every prompt tries to connect
   * again.
   */
  async text(): Promise<string> {
    if (this.session.shadow !== undefined) return this.session.shadow;
    this.name ??= await this.session.liveState().then(
      ({ self }) => self,
      () => undefined,
    );
    return this.name === undefined ? "offline" : `live/${this.name}`;
  }
}

const COMMIT_PROMPT = "There are changes pending. Do you want to commit them (y/n/c)? ";

/** Returns the user's choice for the pending changes. End of input counts as "no". */
async function askToCommit({ terminal, options }: Session): Promise<"commit" | "drop" | "stay"> {
  if (options.yes || options.force) return "commit";
  if (options.no) return "drop";
  for (;;) {
    const answer = (await terminal.prompt(COMMIT_PROMPT))?.trim().toLowerCase() ?? "n";
    if (["y", "yes"].includes(answer)) return "commit";
    if (["n", "no"].includes(answer)) return "drop";
    if (["c", "cancel"].includes(answer)) return "stay";
  }
}

/**
 * Persists the shell's command history in ~/.local/state/quorate/crm_history, readable by its owner only.
 *
 * Lines that may contain a password or a join token are not saved. I/O errors are ignored.
 */
function loadHistory(file = join(stateDirectory(), "quorate", "crm_history")): CommandHistory {
  const lines = readLines(file);
  if (lines.length > MAX_LINES) unlessThrown(() => replaceFile(file, `${lines.slice(-MAX_LINES).join("\n")}\n`));
  return {
    lines: lines.slice(-MAX_LINES).reverse(),
    add: (line) => {
      if (line.length > MAX_LINE_LENGTH || /passw|secret|\bjoin\b.*[\w-]{30}/i.test(line)) return;
      unlessThrown(() => writePrivateFile(file, `${line}\n`, "append", 0o700));
    },
  };
}

function stateDirectory(): string {
  return process.env.XDG_STATE_HOME || join(homedir(), ".local", "state");
}

function readLines(file: string): string[] {
  return unlessThrown(() => readFileSync(file, "utf8").split("\n").filter(Boolean)) ?? [];
}
