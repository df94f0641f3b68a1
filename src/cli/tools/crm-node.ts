/** `crm_node`: this node's name and number, and who else is there (crm_node(8)). */
import { memberNames } from "../../core/membership/view.js";
import { sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { type Caller, runTool, type Tool } from "../operations/tool.js";

const COMMANDS = ["name", "cluster-id", "list", "partition", "quorum", "name-for-id", "remove"] as const;
type Command = (typeof COMMANDS)[number];

const CRM_NODE: Tool = {
  name: "crm_node",
  usage: `usage: crm_node {-n | -i | -l | -p | -q | -N ID}
  -n, --name               this node's name
  -i, --cluster-id         its number
  -l, --list               all nodes: number, name, whether it is a member
  -p, --partition          the members of this partition
  -q, --quorum             1 if it is quorate, else 0
  -N, --name-for-id ID     the name of the node of that number
  -R, --remove NAME        take a stopped node out of the cluster; with -f also what names it in the configuration
Of several the last one counts.`,
  options: {
    name: { type: "boolean", short: "n" },
    "cluster-id": { type: "boolean", short: "i" },
    list: { type: "boolean", short: "l" },
    partition: { type: "boolean", short: "p" },
    quorum: { type: "boolean", short: "q" },
    "name-for-id": { type: "string", short: "N" },
    remove: { type: "string", short: "R" },
    quiet: { type: "boolean", short: "Q" },
    force: { type: "boolean", short: "f" },
  },
  run,
};

export function crmNode(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_NODE, argv, caller);
}

async function run(given: Given, session: Session): Promise<number> {
  // Debian's rabbitmq-server-ha asks for --list and --partition at once, and means the latter.
  const command = [...given.keys()].findLast((name): name is Command => (COMMANDS as readonly string[]).includes(name));
  if (command === undefined) throw usageError("what to show? --name, --list, --partition, --quorum...");
  if (command === "remove") {
    const { runCrmCommand } = await import("../crm/main.js");
    const name = given.get("remove") ?? "";
    return runCrmCommand("node", "delete", { words: [name], options: {}, session, line: `crm_node --remove ${name}` });
  }
  session.print(lines(command, given, await session.state()));
  return ExitCode.ok;
}

function lines(
  command: Exclude<Command, "remove">,
  given: Given,
  { self, layout, view, quorate }: ClusterState,
): string[] {
  const members = memberNames(view);
  switch (command) {
    case "name":
      return [self];
    case "cluster-id":
      return [String(layout.nodes[self]?.id ?? "")];
    case "list":
      return sortedKeys(layout.nodes).map(
        (node) => `${layout.nodes[node]?.id} ${node} ${members.includes(node) ? "member" : "lost"}`,
      );
    case "partition":
      return [members.join(" ")];
    case "quorum":
      return [quorate ? "1" : "0"];
    case "name-for-id": {
      const id = given.get("name-for-id");
      const name = sortedKeys(layout.nodes).find((node) => String(layout.nodes[node]?.id) === id);
      if (name === undefined) throw noSuchObject(`no node has the number ${id}`);
      return [name];
    }
  }
}
