/** The interactive shell, with a prompt such as `crm(live/lb1)resource# `. */

import { ExitCode } from "../../common/exit-codes.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { effectiveOptions } from "../command-line/parser.js";
import { complete } from "./completion.js";
import { completionSource } from "./completion-source.js";
import { loadHistory } from "./history.js";
import { ReadlineInput } from "./readline-input.js";
import { Shell, type ShellOptions } from "./shell.js";

/** Always returns 0, because the user has already seen any errors. */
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
      return `crm(${await label.text()})${level ?? ""}# `;
    },
    uncommitted: () => askToCommit(session),
  };
  const interrupt = () => {
    session.info("interrupted; requests already sent to the cluster will still be carried out");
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

  /** The part of the prompt in parentheses. While the daemon is unreachable, every prompt tries to connect again. */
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

/** End of input counts as "no". */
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
