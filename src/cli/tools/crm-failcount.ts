/** `crm_failcount`: queries or clears the fail count of a resource on a node. See crm_failcount(8). */
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import { lastCommand, type ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { failCount, failureOperationKey, resolveFailCountResource } from "../operations/fail-counts.js";
import { requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import { defineTool, targetNode } from "../operations/tool.js";

export const crmFailcount = defineTool({
  name: "crm_failcount",
  usage: "{-G | -D} -r RSC [options]",
  description: "Query or clear the fail count of a resource on a node.",
  allowsAbbreviations: true,
  options: {
    Commands: [
      ["-G, --query", "Print the fail count.", ["--get-value"]],
      ["-D, --delete", "Clear the fail count.", ["--delete-attr"]],
    ],
    Options: [
      ["-r, --resource <rsc>", "The resource.", ["--resource-id"]],
      ["-N, --node <node>", "The node (default: the local node).", ["-U", "--uname"]],
      ["-n, --operation <name>", "Only failures of this operation."],
      ["-I, --interval <duration>", "With --operation: the interval of a recurring operation."],
      ["-q, --quiet", "Print only the value.", ["-Q"]],
    ],
  },
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = lastCommand(options, ["query", "delete"]);
  if (command === undefined) throw usageError("no command given: add --query or --delete");
  const id = options.get("resource");
  if (!id) throw usageError("no resource given: add --resource ID");
  const state = await session.state();
  const resource = resolveFailCountResource(state, id);
  const node = requireNode(state, await targetNode(options, session, state));
  const operation = failureOperationKey(options.get("operation"), options.get("interval"));
  if (command === "delete") {
    await session.request({ kind: "cleanup", resource, node, ...(operation && { operation }) });
    return ExitCode.ok;
  }
  const name = `fail-count-${resource}`;
  const value = failCount(state, resource, node, operation);
  return {
    lines: [options.has("quiet") ? value : `scope=status  name=${name} value=${value}`],
    xml: [element("attribute", { name, value, scope: "status" })],
  };
}
