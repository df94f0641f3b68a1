import { type AgentName, formatAgent } from "./configuration.js";

const STATELESS_AGENTS: readonly string[] = ["ocf:quorate:ping", "ocf:quorate:check", "ocf:quorate:notify"];

/** Whether the agent only observes or reports on its own node, so that `requires` defaults to `quorum`. */
export function isStateless(agent: AgentName): boolean {
  return STATELESS_AGENTS.includes(formatAgent(agent));
}
