/** `corosync-cfgtool`: shows the status of the local node's links. See corosync-cfgtool(8). */
import { nodeStatusLines, ringStatusLines } from "../../status/text/link-lines.js";
import { usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

export const corosyncCfgtool = defineTool({
  name: "corosync-cfgtool",
  usage: "{-s | -n | -R}",
  description: "Show the status of the local node's cluster links.",
  options: {
    Commands: [
      ["-s, --links", "List each link with the nodes that it reaches."],
      ["-n, --nodes", "List each reachable node with its links."],
      ["-R, --reload", "Ignored: configuration changes take effect on all nodes immediately."],
      ["-h, --help", "Show this help."],
    ],
  },
  unsupported: [
    ["-b, --brief", "use `crm_mon -1`, which lists failed links"],
    ["-i, --interface <link>", "use -s, which shows all links"],
    ["-L, --reopen-logs", "quorated logs to standard error, which systemd sends to its journal"],
    ["-k, --kill <id>", "use `crm node fence NODE`"],
    ["-a, --address <id>", "use `crm node server NODE`"],
    ["-H, --shutdown", "use `systemctl stop quorated`"],
  ],
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<void> {
  session.refuseFile();
  switch (selectCommand(options, ["links", "nodes", "reload"])) {
    case "links":
      return session.print(ringStatusLines(await session.state()));
    case "nodes":
      return session.print(nodeStatusLines(await session.state()));
    case "reload":
      return session.info("nothing to reload: configuration changes take effect on all nodes immediately");
    case undefined:
      throw usageError("no command given: add -s or -n");
  }
}
