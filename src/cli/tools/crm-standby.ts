/** `crm_standby`: whether a node may run resources (crm_standby(8)); `crm node standby` and `online` in other words. */
import { parseBoolean } from "../../core/model/boolean.js";
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { standbyRequest, withoutAttribute } from "../operations/node-attributes.js";
import { knownNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import { nodeName, onlyCommand, runTool, type Tool } from "../operations/tool.js";
import { attributeOf, changeAttribute, type Lifetime, readLifetime } from "./node-attribute.js";

const CRM_STANDBY: Tool = {
  name: "crm_standby",
  usage: `usage: crm_standby {-G | -v on|off | -D} [-N NODE] [-l reboot|forever] [-q]
  -G, --query            whether it is in standby (the default)
  -v, --update on|off    resources leave it, or may run on it again
  -D, --delete           the same as off
  -N, --node NODE        of that node; by default this one
  -l, --lifetime TIME    reboot: until the node restarts; forever: for good (the default)
  -q, --quiet            print the value alone`,
  options: {
    query: { type: "boolean", short: "G", aliases: ["get-value"] },
    update: { type: "string", short: "v" },
    delete: { type: "boolean", short: "D" },
    node: { type: "string", short: "N", aliases: ["U", "uname"] },
    lifetime: { type: "string", short: "l" },
    quiet: { type: "boolean", short: "q", aliases: ["Q"] },
  },
  run,
};

export function crmStandby(argv: readonly string[]): Promise<number> {
  return runTool(CRM_STANDBY, argv);
}

async function run(given: Given, session: Session): Promise<Answer | number> {
  const command = onlyCommand(given, ["query", "update", "delete"]) ?? "query";
  const lifetimes = lifetimesOf(given);
  const state = await session.state();
  const node = knownNode(state, await nodeName(given, session));
  if (command === "query") {
    const found = lifetimes.find((lifetime) => attributeOf(state, node, "standby", lifetime) !== undefined);
    const value = (found && attributeOf(state, node, "standby", found)) ?? "off";
    const scope = found === "forever" ? "nodes" : "status";
    return {
      lines: [given.has("quiet") ? value : `scope=${scope}  name=standby value=${value}`],
      xml: [element("attribute", { name: "standby", value, scope })],
    };
  }
  const isOn = command === "update" && readUpdate(given.get("update") ?? "");
  const line = `crm_standby of ${node}`;
  const lifetime = given.get("lifetime");
  if (isOn) await session.request(standbyRequest(node, lifetime === "reboot", line));
  else if (lifetime !== undefined) await changeAttribute(session, node, "standby", readLifetime(lifetime), undefined);
  else for (const request of withoutAttribute(state, node, "standby", line)) await session.request(request);
  return ExitCode.ok;
}

/** Where it is not said, a value that lasts until the restart is asked for first, for it counts. */
function lifetimesOf(given: Given): readonly Lifetime[] {
  const lifetime = given.get("lifetime");
  return lifetime === undefined ? ["reboot", "forever"] : [readLifetime(lifetime)];
}

function readUpdate(text: string): boolean {
  const value = parseBoolean(text);
  if (value === undefined) throw usageError(`--update: '${text}' is neither on nor off`);
  return value;
}
