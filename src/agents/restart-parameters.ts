/**
 * Determines which parameters need a restart when they change: those not marked `reloadable`, for agents that support
 * `reload-agent` (OCF Resource Agent API 1.1, "Metadata"; Pacemaker Explained, "Reloading an Agent After a Definition
 * Change"). Results are cached until the agent's file changes.
 */
import { statSync } from "node:fs";
import { type AgentName, formatAgent } from "../core/cib/configuration.js";
import { agentPath } from "./agent-files.js";
import type { AgentMetadata } from "./metadata.js";
import { readAgentMetadata } from "./metadata-run.js";

/** Short, because the result of an operation waits for the metadata. */
const TIME_LIMIT_MS = 5000;

interface Asked {
  readonly modified: number;
  readonly names: Promise<readonly string[] | undefined>;
}

export class RestartParameters {
  private readonly asked = new Map<string, Asked>();

  /** Undefined if the agent cannot be reloaded or has no metadata. Never rejects. */
  namesOf(agent: AgentName): Promise<readonly string[] | undefined> {
    const name = formatAgent(agent);
    const modified = modifiedAt(agent);
    const known = this.asked.get(name);
    if (known?.modified === modified) return known.names;
    const names = ask(agent);
    this.asked.set(name, { modified, names });
    return names;
  }
}

async function ask(agent: AgentName): Promise<readonly string[] | undefined> {
  const knowledge = await readAgentMetadata(agent, TIME_LIMIT_MS);
  return knowledge.kind === "metadata" ? restartNames(knowledge.metadata) : undefined;
}

function restartNames({ actions, parameters }: AgentMetadata): readonly string[] | undefined {
  if (!actions.some(({ name }) => name === "reload-agent")) return undefined;
  return parameters.filter(({ reloadable }) => !reloadable).map(({ name }) => name);
}

function modifiedAt(agent: AgentName): number {
  const path = agentPath(agent);
  try {
    return path === undefined ? 0 : statSync(path).mtimeMs;
  } catch {
    // Missing or unreadable: running the agent reports why.
    return 0;
  }
}
