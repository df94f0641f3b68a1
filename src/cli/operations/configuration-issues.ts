/** Validates a configuration against the cluster's node list and the installed agents. */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../core/cib/configuration.js";
import { formatPath } from "../../core/cib/path.js";
import type { Issue } from "../../core/cib/validation/issue.js";
import { validateConfiguration } from "../../core/cib/validation/validate.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";

export function findIssues(configuration: Configuration, { layout }: ClusterState): readonly Issue[] {
  return validateConfiguration(configuration, { nodes: Object.keys(layout.nodes) });
}

export function formatIssue(issue: Issue): string {
  return `${formatPath(issue.path)}: ${problemText(issue)}`;
}

/** Keeps only new and changed resources. The others were checked when they were added, possibly on another node. */
export function changedResources(configuration: Configuration, base: Configuration): Configuration {
  const findInBase = (id: string) => base.resources.find((resource) => resource.id === id);
  const resources = configuration.resources.filter((resource) => !isDeepStrictEqual(resource, findInBase(resource.id)));
  return { ...configuration, resources };
}

/**
 * Checks the resources of `configuration` against their agents' metadata. If `configuration` holds only some of the
 * resources, `fullConfiguration` is the complete one.
 */
export async function findAgentIssues(
  configuration: Configuration,
  fullConfiguration = configuration,
): Promise<readonly Issue[]> {
  if (configuration.resources.length === 0) return [];
  const { checkAgainstAgents, lookUpAgents } = await import("../../agents/agent-checks.js");
  const { cachedAgentMetadata } = await import("../../agents/metadata-cache.js");
  return checkAgainstAgents(configuration, await lookUpAgents(configuration, cachedAgentMetadata), fullConfiguration);
}
