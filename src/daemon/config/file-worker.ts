/** The worker that parses quorate.yaml with its resources. It is started for one call (node-file.ts). */

import { createHash } from "node:crypto";
import { checkAgainstAgents, lookUpAgents } from "../../agents/agent-checks.js";
import { readFenceAgents } from "../../agents/fence-reports.js";
import { cachedAgentMetadata } from "../../agents/metadata-cache.js";
import type { FileContent } from "../../core/protocol/host-io.js";
import type { Problem } from "../../formats/common/problem.js";
import type { TokenFile } from "../../formats/common/token-file.js";
import { listFenceAgents } from "../../formats/node-config/fence-entries.js";
import { parseFileConfiguration } from "../../formats/node-config/file-configuration.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../formats/node-config/quorate-yaml.js";
import { withMembership } from "../../formats/node-config/quorate-yaml-printer.js";
import { connectToMain } from "../workers/worker-process.js";

export type ParsedFile =
  | {
      readonly kind: "ok";
      readonly config: QuorateConfig;
      readonly content?: FileContent;
      readonly tokenFiles?: readonly TokenFile[];
    }
  /** With `lacksAgent`, the same text may become valid when a package is installed. */
  | { readonly kind: "problems"; readonly problems: readonly Problem[]; readonly lacksAgent?: boolean };

export const FILE_SERVICE = { parse, withMembership };

/**
 * Returns the settings and declared resources of a quorate.yaml, or its problems. `checksAgents` also compares the
 * resources with the metadata of the agents on this machine.
 */
async function parse(text: string, path: string, checksAgents: boolean): Promise<ParsedFile> {
  const settings = parseQuorateYaml(text, path);
  if (settings.kind === "problems" || !settings.config.hasResources) return settings;
  const { cluster, membership } = settings.config;
  const fenceAgents = await readFenceAgents(listFenceAgents(text));
  const result = parseFileConfiguration(text, path, { nodeIds: {}, fenceAgents });
  if (result.kind === "problems") return { ...result, lacksAgent: fenceAgents.some(({ profile }) => !profile) };
  const { configuration, tokenFiles = [] } = result;
  const agents = checksAgents && (await lookUpAgents(configuration, cachedAgentMetadata));
  const issues = agents ? checkAgainstAgents(configuration, agents, configuration) : [];
  const problems = issues.filter(({ severity }) => severity === "error").map(result.locate);
  if (problems.length > 0) return { kind: "problems", problems };
  const shared: unknown[] = [cluster, Object.entries(membership.nodes).sort(), membership.quorum, configuration];
  if (result.declared.arbitration) shared.push(result.declared.arbitration);
  const digest = createHash("sha256").update(JSON.stringify(shared)).digest("hex").slice(0, 16);
  return { ...settings, content: { ...result.declared, digest }, tokenFiles };
}

export function runFileWorker(): void {
  connectToMain(FILE_SERVICE);
}
