/**
 * What agents say of themselves, asked once in the life of this process: an agent takes a moment to describe itself, and each line of a
 * long configuration in the shell wants to know.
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
