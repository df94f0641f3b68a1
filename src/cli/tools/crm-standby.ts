/** `crm_standby`: queries and changes the standby mode of a node. See crm_standby(8). */
import { parseBoolean } from "../../core/model/boolean.js";
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import { lastCommand, type ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { onlineRequests, standbyRequests } from "../operations/node-attributes.js";
import { requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import { defineTool, targetNode } from "../operations/tool.js";
import { changeAttribute, type Lifetime, readAttribute, readLifetime } from "./node-attribute.js";

export const crmStandby = defineTool({
  name: "crm_standby",
  usage: "[-G | -v on|off | -D] [options]",
  description: "Query and change the standby mode of a node. A node in standby runs no resources.",
  allowsAbbreviations: true,
  options: {
    Commands: [
      ["-G, --query", "Print whether the node is in standby (default).", ["--get-value"]],
      ["-v, --update <on|off>", "Enter or leave standby.", ["--attr-value"]],
      ["-D, --delete", "Leave standby.", ["--delete-attr"]],
    ],
    Options: [
      ["-N, --node <node>", "The node (default: the local node).", ["-U", "--uname"]],
      ["-l, --lifetime <lifetime>", "reboot (until the node restarts) or forever (default)."],
      ["-q, --quiet", "Print only the value.", ["-Q"]],
    ],
  },
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = lastCommand(options, ["query", "update", "delete"]) ?? "query";
  const lifetimes = selectedLifetimes(options);
  const state = await session.state(command === "query" ? { kind: "nodes" } : undefined);
  const node = requireNode(state, await targetNode(options, session, state));
  if (command === "query") {
    const effectiveLifetime = lifetimes.find(
      (lifetime) => readAttribute(state, node, "standby", lifetime) !== undefined,
    );
    const value = (effectiveLifetime && readAttribute(state, node, "standby", effectiveLifetime)) ?? "off";
    const scope = effectiveLifetime === "forever" ? "nodes" : "status";
    return {
      lines: [options.has("quiet") ? value : `scope=${scope}  name=standby value=${value}`],
      xml: [element("attribute", { name: "standby", value, scope })],
    };
  }
  const entersStandby = command === "update" && parseStandbyValue(options.get("update") ?? "");
  const comment = `crm_standby of ${node}`;
  const lifetime = options.get("lifetime");
  if (entersStandby) await session.requestAll(standbyRequests(state, node, { reboot: lifetime === "reboot" }, comment));
  else if (lifetime !== undefined) await changeAttribute(session, node, "standby", readLifetime(lifetime), undefined);
  else for (const request of onlineRequests(state, node, comment)) await session.request(request);
  return ExitCode.ok;
}

/** Returns the lifetimes to query. A transient value overrides a permanent one, so it comes first. */
function selectedLifetimes(options: ParsedOptions): readonly Lifetime[] {
  const lifetime = options.get("lifetime");
  return lifetime === undefined ? ["reboot", "forever"] : [readLifetime(lifetime)];
}

function parseStandbyValue(text: string): boolean {
  const value = parseBoolean(text);
  if (value === undefined) throw usageError(`invalid --update '${text}': use on or off`);
  return value;
}
