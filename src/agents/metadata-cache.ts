/**
 * Caches agent metadata for the life of the process. Reading it runs the agent, and the shell needs it for every line.
 */

import { type AgentName, formatAgent } from "../core/cib/configuration.js";
import { type AgentKnowledge, readAgentMetadata } from "./metadata-run.js";

const known = new Map<string, Promise<AgentKnowledge>>();

export function agentKnowledge(agent: AgentName): Promise<AgentKnowledge> {
  const name = formatAgent(agent);
  const answer = known.get(name) ?? readAgentMetadata(agent);
  known.set(name, answer);
  return answer;
}
