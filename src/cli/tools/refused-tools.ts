/** Tools of the field that have nothing to do here: each says what does their work instead. Scripts that ask for `--version` get an answer. */
import { notSupported } from "../common/command-error.js";
import { runTool, type Tool } from "../operations/tool.js";

/** Whatever is typed behind them is theirs. */
function refused(name: string, advice: string): (argv: readonly string[]) => Promise<number> {
  const tool: Tool = {
    name,
    usage: "[--help | --version]",
    description: `${name} is not supported: ${advice}`,
    options: {},
    run: () => Promise.reject(notSupported(name, advice)),
  };
  return (argv) =>
    runTool(
      tool,
      argv.filter((word) => ["--help", "-?", "--version", "-$"].includes(word)),
    );
}

export const crmTicket = refused("crm_ticket", "a cluster has one site, and needs no tickets");
export const crmRule = refused("crm_rule", "`crm explain RSC NODE` says which rules hold now, and what follows");
