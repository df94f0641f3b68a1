/** Lists the agents installed on the local node, and prints their metadata. */
import { installedAgents, ocfProviders } from "../../agents/agent-files.js";
import { readMetadataText } from "../../agents/metadata-run.js";
import { parseAgent, type Values } from "../../core/cib/configuration.js";
import { element, textElement } from "../../formats/xml/element.js";
import { CommandError, noSuchObject, notSupported, usageError } from "../common/command-error.js";
import type { CommandOutput } from "../common/command-output.js";
import { ExitCode } from "../common/exit-codes.js";
import { formatNameList } from "./queries.js";

const STANDARDS = ["ocf", "lsb", "service", "systemd", "stonith"];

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

/** `spec` is a standard with an optional provider, such as `stonith` or `ocf:heartbeat`. */
export function listAgents(spec: string): CommandOutput {
  const [standard = "", provider] = spec.split(":");
  if (!STANDARDS.includes(standard))
    throw usageError(`unknown agent standard '${standard}': use one of ${STANDARDS.join(", ")}`);
  if (standard === "systemd") throw notSupported("--list-agents systemd", "use `systemctl list-unit-files`");
  if (standard === "lsb" || standard === "service") throw notSupported(`--list-agents ${standard}`, "see /etc/init.d");
  const agents = installedAgents()
    .filter((agent) => agent.class === standard && (provider === undefined || agent.provider === provider))
    .map(({ type }) => type);
  if (agents.length === 0) throw new CommandError(ExitCode.error, `No agents found for ${spec}`);
  const attributes = { standard, ...(provider === undefined ? {} : { provider }) };
  return {
    lines: agents,
    xml: [
      element(
        "agents",
        attributes,
        agents.map((agent) => textElement("agent", agent)),
      ),
    ],
  };
}

export async function showMetadata(spec: string): Promise<CommandOutput> {
  const agent = parseAgent(spec);
  if (!agent) throw usageError(`invalid agent '${spec}': use STANDARD:[PROVIDER:]TYPE, such as ocf:heartbeat:IPaddr2`);
  const text = await readMetadataText(agent);
  if (typeof text !== "string") throw noSuchObject(`${spec}: ${text.reason}`);
  return { lines: [text.trimEnd()], xml: [textElement("metadata", text)] };
}
