/**
 * Determines which parameters need a restart when they change: those not marked `reloadable`, for agents that support
 * `reload-agent` (OCF Resource Agent API 1.1, "Metadata"; Pacemaker Explained, "Reloading an Agent After a Definition
 * Change"). Results are cached until the agent's file changes.
 */
import { statSync } from "node:fs";
import { type AgentName, formatAgent } from "../core/cib/configuration.js";
import { unlessThrown } from "../core/model/invariant.js";
import { agentPath } from "./agent-files.js";
import type { AgentMetadata } from "./metadata.js";
import { readAgentMetadata } from "./metadata-run.js";

/** Short, because the result of an operation waits for the metadata. */
const TIME_LIMIT_MS = 5000;

interface CacheEntry {
  readonly modified: number;
  readonly metadata: Promise<AgentMetadata | undefined>;
}

export class RestartParameters {
  private readonly cache = new Map<string, CacheEntry>();

  /**
   * Returns the parameters whose change needs a restart, or undefined if the agent cannot be reloaded or has no
   * metadata. Never rejects.
   */
  async lookUp(agent: AgentName): Promise<readonly string[] | undefined> {
    const metadata = await this.cached(agent);
    return metadata && restartNames(metadata);
  }

  /**
   * Returns the agent's metadata, or undefined if it cannot be read. No operation waits for this, so a failed read is
   * repeated. Never rejects.
   */
  async metadata(agent: AgentName): Promise<AgentMetadata | undefined> {
    return (await this.cached(agent)) ?? readMetadata(agent);
  }

  private cached(agent: AgentName): Promise<AgentMetadata | undefined> {
    const name = formatAgent(agent);
    const modified = modifiedAt(agent);
    const cached = this.cache.get(name);
    if (cached?.modified === modified) return cached.metadata;
    const metadata = readMetadata(agent);
    this.cache.set(name, { modified, metadata });
    return metadata;
  }
}

async function readMetadata(agent: AgentName): Promise<AgentMetadata | undefined> {
  const result = await readAgentMetadata(agent, TIME_LIMIT_MS);
  return result.kind === "metadata" ? result.metadata : undefined;
}

function restartNames({ actions, parameters }: AgentMetadata): readonly string[] | undefined {
  if (!actions.some(({ name }) => name === "reload-agent")) return undefined;
  return parameters.filter(({ reloadable }) => !reloadable).map(({ name }) => name);
}

function modifiedAt(agent: AgentName): number {
  const path = agentPath(agent);
  // If the file is missing or unreadable, running the agent reports why.
  return unlessThrown(() => (path === undefined ? 0 : statSync(path).mtimeMs)) ?? 0;
}
