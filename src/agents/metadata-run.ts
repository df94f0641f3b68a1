/**
 * Reads an agent's metadata by running `AGENT meta-data`, or `AGENT -o metadata` for a fence agent. Metadata for init
 * scripts and systemd units is synthesised.
 */

import type { AgentName } from "../core/cib/configuration.js";
import { agentEnvironment } from "./agent-environment.js";
import { agentPath, isInstalled } from "./agent-files.js";
import { runAgent } from "./agent-run.js";
import { formatMetadata } from "./builtin/description.js";
import { builtInDescription } from "./builtin/descriptions.js";
import { isGluePlugin } from "./glue-plugins.js";
import { type AgentMetadata, type MetadataLookup, parseMetadata } from "./metadata.js";
import { BusFailure } from "./systemd/systemd-bus.js";
import { isSystemdRunning, unitName } from "./systemd/unit-name.js";
import { SystemdUnits } from "./systemd/units.js";

const ACTIONS = ["start", "stop", "monitor"].map((name) => ({ name }));

/** Generous, because a loaded machine can take seconds to start a process. */
const TIME_LIMIT_MS = 15_000;

export async function readAgentMetadata(agent: AgentName, timeLimitMs = TIME_LIMIT_MS): Promise<MetadataLookup> {
  const path = agentPath(agent);
  if (agent.class === "systemd" || (agent.class === "service" && !isInstalled(agent)))
    return readUnitMetadata(agent.type, timeLimitMs);
  if (path === undefined || !isInstalled(agent)) return { kind: "not-installed" };
  if (agent.class === "lsb" || agent.class === "service")
    return { kind: "metadata", metadata: initScriptMetadata(agent) };
  const result = await runMetadataAction(path, agent, timeLimitMs);
  return typeof result === "string" ? parseMetadata(result) : { kind: "unreadable", reason: result.reason };
}

/** Returns generic metadata for an init script. Init scripts have no metadata action and take no parameters. */
function initScriptMetadata({ type }: AgentName): AgentMetadata {
  return { name: type, shortDescription: `init script ${type}`, longDescription: "", parameters: [], actions: ACTIONS };
}

/** The unparsed XML, as the agent prints it, or why there is none. */
type MetadataOutput = string | { readonly reason: string };

export async function readMetadataText(agent: AgentName): Promise<MetadataOutput> {
  const path = agentPath(agent);
  if (path === undefined || !isInstalled(agent)) return { reason: `agent ${agent.type} is not installed on this node` };
  return runMetadataAction(path, agent, TIME_LIMIT_MS);
}

async function runMetadataAction(path: string, agent: AgentName, timeLimitMs: number): Promise<MetadataOutput> {
  const builtIn = builtInDescription(agent);
  if (builtIn) return formatMetadata(builtIn);
  const fenceArgs = () => (isGluePlugin(agent.type) ? ["-t", agent.type, "-m"] : ["-o", "metadata"]);
  const args = agent.class === "stonith" ? fenceArgs() : ["meta-data"];
  const result = await runAgent({ path, args, env: agentEnvironment(agent, "meta-data"), timeLimitMs });
  if (result.kind === "failed") return { reason: result.reason };
  return result.rc === 0 ? result.output : { reason: `meta-data failed with exit status ${result.rc}` };
}

/** Synthesises agent metadata for a systemd unit: its description, and no parameters. */
async function readUnitMetadata(type: string, timeLimitMs: number): Promise<MetadataLookup> {
  const unit = unitName(type);
  if (unit === undefined || !isSystemdRunning()) return { kind: "not-installed" };
  const units = new SystemdUnits();
  try {
    const { load, description } = await units.state(unit, performance.now() + timeLimitMs);
    if (load === "not-found") return { kind: "not-installed" };
    const descriptions = { shortDescription: description, longDescription: "" };
    return { kind: "metadata", metadata: { name: type, ...descriptions, parameters: [], actions: ACTIONS } };
  } catch (error) {
    if (!(error instanceof BusFailure)) throw error;
    return { kind: "unreadable", reason: error.message };
  } finally {
    units.close();
  }
}
