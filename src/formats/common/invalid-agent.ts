/** Error handling for invalid agent names. */
import type { AgentName } from "../../core/cib/configuration.js";
import { quoted } from "./problem.js";

/** A placeholder for an invalid agent name, so that parsing can continue after the error is reported. */
export const INVALID_AGENT: AgentName = { class: "ocf", provider: "heartbeat", type: "" };

/** Returns the error message for a name that `parseAgent` rejects. */
export function invalidAgentMessage(text: string): string {
  const [agentClass = ""] = text.split(":");
  if (["upstart", "nagios"].includes(agentClass))
    return `agents of class ${agentClass} are not supported yet: use one of class ocf, systemd, lsb, service or stonith`;
  return `agent is ${quoted(text)}, but must be ocf:PROVIDER:TYPE, TYPE (short for ocf:heartbeat:TYPE), systemd:UNIT, lsb:SCRIPT, service:NAME or stonith:TYPE`;
}
