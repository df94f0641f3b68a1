/** `crm_ticket`: Quorate has no tickets, so the tool lists none and refuses everything else. */
import { notSupported } from "../common/command-error.js";
import { runTool, type Tool } from "../operations/tool.js";

const ADVICE = "Quorate has no multi-site clusters or tickets";

const CRM_TICKET: Tool = {
  name: "crm_ticket",
  usage: "--details",
  description: `crm_ticket is not supported: ${ADVICE}`,
  options: { Commands: [["-L, --details", "List the tickets, for `pcs status --full`. The list is always empty."]] },
  run: async (options) => {
    if (!options.has("details")) throw notSupported("crm_ticket", ADVICE);
    return { lines: [], xml: [] };
  },
};

const KNOWN_ARGUMENTS = ["--help", "-?", "--version", "-$", "--details", "-L"];

/** Drops a command line with any other argument, so that the user sees the advice instead of a usage error. */
export function crmTicket(argv: readonly string[]): Promise<number> {
  return runTool(CRM_TICKET, argv.every((argument) => KNOWN_ARGUMENTS.includes(argument)) ? argv : []);
}
