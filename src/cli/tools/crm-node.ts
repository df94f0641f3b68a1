/** `crm_node`: shows node and membership information, and removes nodes. See crm_node(8). */
import { memberNames } from "../../core/cluster/membership/view.js";
import { sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import { lastCommand, type ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

const COMMANDS = ["name", "cluster-id", "list", "partition", "quorum", "name-for-id", "remove"] as const;
type Command = (typeof COMMANDS)[number];

export const crmNode = defineTool({
  name: "crm_node",
  usage: "{-n | -i | -l | -p | -q | -N ID | -R NODE} [options]",
  description: "Show node and membership information. If several commands are given, the last one is used.",
  options: {
    Commands: [
      ["-n, --name", "Print the local node's name."],
      ["-i, --cluster-id", "Print the local node's ID."],
      ["-l, --list", "List all nodes with ID, name and membership state."],
      ["-p, --partition", "List the members of this partition."],
      ["-q, --quorum", "Print 1 if this partition has quorum, otherwise 0."],
      ["-N, --name-for-id <id>", "Print the name of the node with this ID."],
      ["-R, --remove <node>", "Remove a stopped node from the cluster."],
    ],
    Options: [
      ["-f, --force", "With --remove: also delete configuration that refers to the node."],
      ["-Q, --quiet", "Ignored."],
    ],
  },
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<number> {
  const command = lastCommand(options, COMMANDS);
  if (command === undefined) throw usageError("no command given; see crm_node --help");
  if (command === "remove") {
    const { removeNodes } = await import("../operations/node-removal.js");
    const name = options.get("remove") ?? "";
    return removeNodes({ session, line: `crm_node --remove ${name}` }, [name]);
  }
  // Many agents ask for the name in every operation, which must not depend on the daemon's response.
  const agentNode = command === "name" && session.environment.OCF_RESKEY_CRM_meta_on_node;
  session.print(agentNode ? [agentNode] : queryLines(command, options, await session.state({ kind: "nodes" })));
  return ExitCode.ok;
}

function queryLines(
  command: Exclude<Command, "remove">,
  options: ParsedOptions,
  { self, membership, view, quorate }: ClusterState,
): string[] {
  const members = memberNames(view);
  switch (command) {
    case "name":
      return [self];
    case "cluster-id":
      return [String(membership.nodes[self]?.id ?? "")];
    case "list":
      return sortedKeys(membership.nodes).map(
        (node) => `${membership.nodes[node]?.id} ${node} ${members.includes(node) ? "member" : "lost"}`,
      );
    case "partition":
      return [members.join(" ")];
    case "quorum":
      return [quorate ? "1" : "0"];
    case "name-for-id": {
      const id = options.get("name-for-id");
      const name = sortedKeys(membership.nodes).find((node) => String(membership.nodes[node]?.id) === id);
      if (name === undefined) throw noSuchObject(`no node has the ID ${id}; to list the nodes, run: crm_node --list`);
      return [name];
    }
  }
}
