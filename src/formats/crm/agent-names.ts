/** Agent names in crm syntax, where the class and provider of an OCF agent may be omitted. */
import { type AgentName, formatAgent, parseAgent } from "../../core/cib/configuration.js";

const PACEMAKER_AGENTS = ["ping", "controld", "attribute", "ifspeed", "HealthCPU", "HealthIOWait", "HealthSMART"];

/**
 * crmsh prefers the provider `heartbeat`, and otherwise takes the one that is installed. A text must mean the same on
 * every machine, so the common agents that `heartbeat` lacks are listed here.
 */
const OTHER_PROVIDERS: ReadonlyMap<string, string> = new Map([
  ...PACEMAKER_AGENTS.map((type) => [type, "pacemaker"] as const),
  ...["drbd", "drbd-attr"].map((type) => [type, "linbit"] as const),
  ...["SAPHana", "SAPHanaTopology", "SAPHanaController"].map((type) => [type, "suse"] as const),
]);

/** Parses `[CLASS:[PROVIDER:]]TYPE`. Undefined if malformed or unknown. */
export function readAgent(text: string): AgentName | undefined {
  const type = text.replace(/^ocf:/, "");
  const provider = OTHER_PROVIDERS.get(type);
  return provider === undefined ? parseAgent(text) : { class: "ocf", provider, type };
}

export function printAgent(agent: AgentName): string {
  const isImplied = agent.class === "ocf" && agent.provider === "heartbeat" && !OTHER_PROVIDERS.has(agent.type);
  return isImplied ? agent.type : formatAgent(agent);
}
