/** The interactive shell, with a prompt such as `crm(live/lb1)resource# `. */

import { ExitCode } from "../../common/exit-codes.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { effectiveOptions } from "../command-line/parser.js";
import { complete } from "./completion.js";
import { clusterNames } from "./completion-source.js";
import { keptLines } from "./history.js";
import { TypedLines } from "./readline-input.js";
import { Shell, type Start } from "./shell.js";

/** Always returns 0, because the user has already seen any errors. */
export async function openTypedShell(start: Start): Promise<number> {
  let here = start.level;
  const lines = new TypedLines(async (line) => complete(line, here, await clusterNames(session)), keptLines());
  const session = new Session(lines.terminal(processTerminal()), effectiveOptions(start.options));
  const node = new OwnNode(session);
  const manner = {
    stopsAtErrors: false,
    prompt: async (at?: string) => {
      here = at;
      return `crm(${await node.place()})${at ?? ""}# `;
    },
    uncommitted: () => askWhatToDo(session),
  };
  const interrupt = () => {
    session.info("interrupted; requests already sent to the cluster will still be carried out");
    session.close();
  };
  process.on("SIGINT", interrupt);
  await new Shell(lines, manner, session, start).run();
  process.off("SIGINT", interrupt);
  return ExitCode.ok;
}

class OwnNode {
  private name: string | undefined;

  constructor(private readonly session: Session) {}

  /** The part of the prompt in parentheses. While the daemon is unreachable, every prompt tries to connect again. */
  async place(): Promise<string> {
    if (this.session.shadow !== undefined) return this.session.shadow;
    this.name ??= await this.session.liveState().then(
      ({ self }) => self,
      () => undefined,
    );
    return this.name === undefined ? "offline" : `live/${this.name}`;
  }
}

const QUESTION = "There are changes pending. Do you want to commit them (y/n/c)? ";

/** End of input counts as "no". */
async function askWhatToDo({ terminal, options }: Session): Promise<"commit" | "drop" | "stay"> {
  if (options.yes || options.force) return "commit";
  if (options.no) return "drop";
  for (;;) {
    const answer = (await terminal.ask(QUESTION))?.trim().toLowerCase() ?? "n";
    if (["y", "yes"].includes(answer)) return "commit";
    if (["n", "no"].includes(answer)) return "drop";
    if (["c", "cancel"].includes(answer)) return "stay";
  }
}
