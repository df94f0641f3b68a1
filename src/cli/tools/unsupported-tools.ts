/** Pacemaker tools that Quorate does not implement. Each names its alternative, and still answers `--version`. */
import { notSupported } from "../common/command-error.js";
import { runTool, type Tool } from "../operations/tool.js";

/** Drops all other arguments, so that the user sees the advice instead of a usage error. */
function unsupportedTool(name: string, advice: string): (argv: readonly string[]) => Promise<number> {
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
      argv.filter((argument) => ["--help", "-?", "--version", "-$"].includes(argument)),
    );
}

export const crmTicket = unsupportedTool("crm_ticket", "Quorate has no multi-site clusters or tickets");
export const crmRule = unsupportedTool("crm_rule", "use `crm explain RSC NODE` to see which rules apply");
