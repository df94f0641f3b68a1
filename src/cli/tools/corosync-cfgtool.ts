/** `corosync-cfgtool`: which nodes each link of this one reaches (corosync-cfgtool(8)). */
import { nodeStatusLines, ringStatusLines } from "../../status/text/link-lines.js";
import { notSupported, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";

const CFGTOOL: Tool = {
  name: "corosync-cfgtool",
  usage: `usage: corosync-cfgtool {-s | -n | -R}
  -s    each link of this node, with the nodes that it reaches
  -n    each node that is reached, with the links to it
  -R    accepted: what is set is in force on all nodes at once`,
  options: {
    links: { type: "boolean", short: "s" },
    nodes: { type: "boolean", short: "n" },
    reload: { type: "boolean", short: "R" },
    brief: { type: "boolean", short: "b" },
    interface: { type: "string", short: "i" },
    "reopen-logs": { type: "boolean", short: "L" },
    kill: { type: "string", short: "k" },
    address: { type: "string", short: "a" },
    shutdown: { type: "boolean", short: "H" },
    help: { type: "boolean", short: "h" },
  },
  run,
};

const INSTEAD: Readonly<Record<string, string>> = {
  brief: "`crm_mon -1` names links that fail",
  interface: "-s shows all links",
  "reopen-logs": "logs go to standard error, and from there to the journal",
  kill: "`crm node fence NODE`",
  address: "`crm node server NODE`",
  shutdown: "`systemctl stop quorated`",
};

export function corosyncCfgtool(argv: readonly string[]): Promise<number> {
  return runTool(CFGTOOL, argv);
}

async function run(given: Given, session: Session): Promise<number> {
  for (const [name, advice] of Object.entries(INSTEAD)) if (given.has(name)) throw notSupported(`--${name}`, advice);
  switch (onlyCommand(given, ["links", "nodes", "reload"])) {
    case "links":
      session.print(ringStatusLines(await session.state()));
      return ExitCode.ok;
    case "nodes":
      session.print(nodeStatusLines(await session.state()));
      return ExitCode.ok;
    case "reload":
      session.info("there is nothing to reload: what is set is in force on all nodes at once");
      return ExitCode.ok;
    case undefined:
      throw usageError("what to show? -s or -n");
  }
}
