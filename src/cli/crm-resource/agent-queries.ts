/** Lists the agents installed on the local node, and prints their metadata. */

import { installedAgents, installedTypes, OWN_PROVIDER, ocfProviders } from "../../agents/agent-files.js";
import { readMetadataText } from "../../agents/metadata-run.js";
import { parseAgent, type Values } from "../../core/cib/configuration.js";
import { element, textElement } from "../../formats/xml/element.js";
import { commandFailed, noSuchObject, usageError } from "../common/command-error.js";
import { type CommandOutput, multiLine } from "../common/output.js";
import { formatNameList } from "./queries.js";

const STANDARDS = ["ocf", "lsb", "service", "systemd", "stonith"] as const;

export function listStandards(): CommandOutput {
  return formatNameList("standards", STANDARDS);
}

export function listProviders(type?: string): CommandOutput {
  const providers = type === undefined ? ocfProviders() : findProviders(type);
  const attributes: Values = type === undefined ? { standard: "ocf" } : { for: type };
  const items = providers.map((provider) => textElement("provider", provider));
  return { lines: providers, xml: [element("providers", attributes, items)] };
}

function findProviders(type: string): string[] {
  const providers = installedAgents().flatMap((agent) =>
    agent.type === type && agent.provider ? [agent.provider] : [],
  );
  if (providers.length === 0) throw noSuchObject(`No OCF providers found for ${type}`);
  return providers;
}

/**
 * Returns the installed agents. `spec` is a standard with an optional provider, such as `stonith` or `ocf:heartbeat`.
 */
export function listAgents(spec: string): CommandOutput {
  const [standard = "", provider] = spec.split(":");
  const agentClass = STANDARDS.find((each) => each === standard);
  if (!agentClass) throw usageError(`unknown agent standard '${standard}': use one of ${STANDARDS.join(", ")}`);
  const agents = provider === OWN_PROVIDER ? ownAgents() : installedTypes(agentClass, provider);
  if (agents.length === 0) throw commandFailed(`No agents found for ${spec}`);
  const items = agents.map((agent) => textElement("agent", agent));
  return { lines: agents, xml: [element("agents", { standard, provider }, items)] };
}

/**
 * Returns the types of our own agents to list. pcs resolves a bare type, such as `nginx`, through these lists and
 * refuses one that several providers have. Our agents are therefore omitted where they would make a type ambiguous.
 * Their full names still work.
 */
function ownAgents(): string[] {
  const ocf = installedAgents().filter((agent) => agent.class === "ocf");
  const otherProviders = (type: string) => ocf.filter((each) => each.type === type && each.provider !== OWN_PROVIDER);
  return ocf
    .filter(({ provider, type }) => provider === OWN_PROVIDER && otherProviders(type).length !== 1)
    .map(({ type }) => type);
}

export async function showMetadata(spec: string): Promise<CommandOutput> {
  const agent = parseAgent(spec);
  if (!agent) throw usageError(`invalid agent '${spec}': use STANDARD:[PROVIDER:]TYPE, such as ocf:heartbeat:IPaddr2`);
  const text = await readMetadataText(agent);
  if (typeof text !== "string") throw noSuchObject(`${spec}: ${text.reason}`);
  return { lines: [multiLine(text)], xml: [textElement("metadata", text)] };
}
