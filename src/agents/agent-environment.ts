/**
 * The environment that every OCF action gets (OCF Resource Agent API 1.1, "Parameter passing"). Quorate's cluster tools
 * (`crm_attribute`, `attrd_updater` and so on) come first in PATH, ahead of any other installation.
 */
import { dirname } from "node:path";
import type { AgentName } from "../core/cib/configuration.js";
import { AGENT_PATH, AGENT_TOOLS, ocfRoot, SEARCH_PATH } from "./agent-files.js";

/** The Pacemaker feature set, which agents use to detect cluster capabilities. */
export const AGENT_FEATURE_SET = "3.19.0";

export function agentEnvironment(agent: AgentName, instance: string): Record<string, string> {
  return {
    PATH: [AGENT_PATH, ...nodejsDirectory()].join(":"),
    LC_ALL: "C",
    OCF_ROOT: ocfRoot(),
    OCF_RA_VERSION_MAJOR: "1",
    OCF_RA_VERSION_MINOR: "1",
    OCF_RESOURCE_INSTANCE: instance,
    OCF_RESOURCE_TYPE: agent.type,
    HA_LOGFACILITY: "none",
  };
}

/**
 * Returns the directory of the running Node.js if it must be added to the standard path, because the tools in a
 * checkout need `node`. A package's own Node.js is never added, so that it cannot become the runtime of a user's
 * service.
 */
function nodejsDirectory(): readonly string[] {
  const directory = dirname(process.execPath);
  return directory === dirname(AGENT_TOOLS) || SEARCH_PATH.split(":").includes(directory) ? [] : [directory];
}
