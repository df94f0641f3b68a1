/** The parameters of a server, by the table in its agent's script. That table is the only source of types and defaults. */
import { readFileSync } from "node:fs";
import type { AgentCall } from "../agent.js";
import { scriptPath } from "../agent.js";
import { type ParameterRule, readParameters } from "../parameters.js";

export type Settings = Readonly<Record<string, string>>;

const tables = new Map<string, readonly ParameterRule[]>();

/** Throws an AgentFailure that names the invalid parameter. */
export function readSettings(call: AgentCall): Settings {
  const table = tables.get(call.type) ?? parseParameterTable(readFileSync(scriptPath(call.type), "utf8"));
  tables.set(call.type, table);
  const parameters = table.map((rule) => ({
    ...rule,
    default: (rule.default ?? "")
      .replace("$ocf_state_dir", () => call.stateDirectory)
      .replace("$ocf_instance", () => call.instance),
  }));
  return readParameters(call, { parameters });
}

/** Reads the calls `param NAME TYPE DEFAULT` (lib/ocf.sh) and `unit_parameter DEFAULT` (lib/unit.sh). */
export function parseParameterTable(script: string): ParameterRule[] {
  const calls = script.matchAll(/^ +(?:param (\w+) (string|integer|boolean|time)|unit_parameter) (?:"(.*?)"|(\S+))/gm);
  return [...calls].map(([, name = "unit", type = "string", quoted, plain]) => {
    return { name, type: type as ParameterRule["type"], default: quoted ?? plain ?? "" };
  });
}
