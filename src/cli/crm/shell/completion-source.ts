/** Looks up the names for completion: cluster objects (including pending changes), and local agents and files. */

import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AgentMetadata } from "../../../agents/metadata.js";
import { type Configuration, EMPTY_CONFIGURATION, formatAgent, parseAgent } from "../../../core/cib/configuration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { sortedKeys } from "../../../core/model/names.js";
import { backendServers, serverName } from "../../../status/health/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { ignoring } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";

/** The source of the names that can be completed. */
export interface CompletionSource {
  readonly nodes: readonly string[];
  readonly configuration: Configuration;
  /** Returns the servers of HAProxy resources, as `BACKEND/SERVER`. */
  servers(): readonly string[];
  /** Returns full agent names, such as `ocf:heartbeat:IPaddr2`. */
  agents(): readonly string[];
  metadata(agent: string): Promise<AgentMetadata | undefined>;
  /** Returns the names of the shadow CIBs. */
  shadows(): Promise<readonly string[]>;
  /** Returns the entries of the directory part of a path. Directories end in `/`. */
  files(prefix: string): readonly string[];
}

/**
 * Returns the source of the names that completion offers. If the cluster is unreachable, agents and files can still be
 * completed.
 */
export async function completionSource(session: Session): Promise<CompletionSource> {
  const { installedAgents } = await import("../../../agents/agent-files.js");
  const state = await session.pendingChanges.state().catch(ignoring());
  return {
    nodes: state ? sortedKeys(state.membership.nodes) : [],
    configuration: state?.revision.configuration ?? EMPTY_CONFIGURATION,
    servers: () => (state ? backendServers(buildStatusModel(state, Date.now())).map(serverName) : []),
    agents: () => installedAgents().map(formatAgent),
    metadata: lookUpMetadata,
    shadows: async () => (await import("../../operations/backends/shadow.js")).shadowNames(),
    files: listFiles,
  };
}

async function lookUpMetadata(name: string): Promise<AgentMetadata | undefined> {
  const { cachedAgentMetadata } = await import("../../../agents/metadata-cache.js");
  const agent = parseAgent(name);
  const result = agent && (await cachedAgentMetadata(agent));
  return result?.kind === "metadata" ? result.metadata : undefined;
}

function listFiles(prefix: string): readonly string[] {
  const folder = prefix.endsWith("/") ? prefix : dirname(prefix);
  const displayedFolder = prefix.includes("/") ? folder : "";
  // The directory may be missing or unreadable.
  return (
    unlessThrown(() =>
      readdirSync(folder, { withFileTypes: true }).map(
        (entry) => join(displayedFolder, entry.name) + (entry.isDirectory() ? "/" : ""),
      ),
    ) ?? []
  );
}
