/** Reads what the agent of a proxy has stored about it. */
import { join } from "node:path";
import { readIfPresent } from "../../agents/builtin/agent.js";
import type { ServerUnit } from "../../agents/builtin/servers/server.js";
import { parseSavedUnit } from "../../agents/builtin/servers/units/unit-lookup.js";
import type { ProbedServer } from "../../core/health/probe/tasks.js";

/** Returns the path of one of the server's files. `directory` has the state files of the built-in agents. */
export function stateFile({ agent, resource }: ProbedServer, directory: string, key: string): string {
  return join(directory, `${agent.type}-${resource}.${key}`);
}

/** Returns the agent's copy of what the server has loaded. It is empty for a plain unit. */
export function loadedConfiguration(server: ProbedServer, directory: string): string {
  return server.agent.provider === "quorate" ? readIfPresent(stateFile(server, directory, "active")) : "";
}

/** Returns the systemd unit in which the proxy last ran, if any. */
export function lastUnit(server: ProbedServer, directory: string): ServerUnit | undefined {
  return parseSavedUnit(readIfPresent(stateFile(server, directory, "last-unit")));
}
