/** `crm_failcount`: how often a resource failed on a node; and that it is forgotten (crm_failcount(8)). */
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { countedResource, failCount, failedOperation } from "../operations/fail-counts.js";
import { knownNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import { type Caller, nodeName, onlyCommand, runTool, type Tool } from "../operations/tool.js";

const CRM_FAILCOUNT: Tool = {
  name: "crm_failcount",
  usage: `usage: crm_failcount {-G | -D} -r RSC [-N NODE] [-n OPERATION [-I INTERVAL]] [-q]
  -G, --query              how often it failed there
  -D, --delete             forget it
  -r, --resource RSC       the resource
  -N, --node NODE          on that node; by default this one
  -n, --operation NAME     only failures of this operation, with -I, --interval TIME if it recurs
  -q, --quiet              print the number alone`,
  options: {
    query: { type: "boolean", short: "G" },
    delete: { type: "boolean", short: "D" },
    resource: { type: "string", short: "r", aliases: ["resource-id"] },
    node: { type: "string", short: "N", aliases: ["U", "uname"] },
    operation: { type: "string", short: "n" },
    interval: { type: "string", short: "I" },
    quiet: { type: "boolean", short: "q", aliases: ["Q"] },
  },
  run,
};

export function crmFailcount(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_FAILCOUNT, argv, caller);
}

async function run(given: Given, session: Session): Promise<Answer | number> {
  const command = onlyCommand(given, ["query", "delete"]);
  if (command === undefined) throw usageError("what to do with it? --query or --delete");
  const id = given.get("resource");
  if (!id) throw usageError("which resource? add --resource ID");
  const state = await session.state();
  const resource = countedResource(state, id);
  const node = knownNode(state, await nodeName(given, session));
  const operation = failedOperation(given.get("operation"), given.get("interval"));
  if (command === "delete") {
    await session.request({ kind: "cleanup", resource, node, ...(operation && { operation }) });
    return ExitCode.ok;
  }
  const name = `fail-count-${resource}`;
  const value = failCount(state, resource, node, operation);
  return {
    lines: [given.has("quiet") ? value : `scope=status  name=${name} value=${value}`],
    xml: [element("attribute", { name, value, scope: "status" })],
  };
}
