/**
 * Caches agent metadata for the life of the process. Reading it runs the agent, and the shell needs it for every line.
 */

import { type AgentName, formatAgent } from "../core/cib/configuration.js";
import type { MetadataLookup } from "./metadata.js";
import { readAgentMetadata } from "./metadata-run.js";

const cache = new Map<string, Promise<MetadataLookup>>();

export function cachedAgentMetadata(agent: AgentName): Promise<MetadataLookup> {
  return cache.getOrInsertComputed(formatAgent(agent), () => readAgentMetadata(agent));
}
