/** Validates a configuration against the cluster's node list and the installed agents. */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../core/cib/configuration.js";
import { type Translated, translateChange } from "../../core/cib/legacy/translate.js";
import { formatPath } from "../../core/cib/path.js";
import type { Issue } from "../../core/cib/validation/issue.js";
import { validateConfiguration } from "../../core/cib/validation/validate.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";
import { invalidConfiguration } from "../common/command-error.js";
import type { SessionServices } from "./session-services.js";

export function findIssues(configuration: Configuration, { membership }: ClusterState): readonly Issue[] {
  return validateConfiguration(configuration, { nodes: Object.keys(membership.nodes) });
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
 * Checks the resources of `configuration` against their agents' metadata, and resolves the host names of their checks.
 * If `configuration` holds only some of the resources, `fullConfiguration` is the complete one.
 */
export async function findAgentIssues(
  configuration: Configuration,
  fullConfiguration = configuration,
): Promise<readonly Issue[]> {
  if (configuration.resources.length === 0) return [];
  const { checkAgainstAgents, lookUpAgents } = await import("../../agents/agent-checks.js");
  const { cachedAgentMetadata } = await import("../../agents/metadata-cache.js");
  const { findCheckedNameIssues } = await import("./checked-names.js");
  return [
    ...checkAgainstAgents(configuration, await lookUpAgents(configuration, cachedAgentMetadata), fullConfiguration),
    ...(await findCheckedNameIssues(configuration, fullConfiguration)),
  ];
}

/** Prints and returns all issues of the state's configuration. `--force` skips the agents. */
export async function reportIssues(session: SessionServices, state: ClusterState): Promise<readonly Issue[]> {
  const { configuration } = state.revision;
  const issues = [
    ...findIssues(configuration, state),
    ...(session.options.force ? [] : await findAgentIssues(configuration)),
  ];
  for (const issue of issues) session.terminal.printError(`${issue.severity.toUpperCase()}: ${formatIssue(issue)}`);
  return issues;
}

/** Translates the legacy options that a command has set. They override the existing values of their successors. */
export function translateEdited(before: ClusterState, after: Configuration): Translated {
  const nodes = Object.keys(before.membership.nodes);
  return translateChange(before.revision.configuration, after, { nodes, isInInput: () => false });
}

/** Returns the new warnings. Throws CommandError with all new errors. */
export async function requireValid(
  before: ClusterState,
  after: Configuration,
  checkAgents: boolean,
): Promise<readonly Issue[]> {
  const issues = await findNewIssues(before, after, checkAgents);
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw invalidConfiguration([...new Set(errors.map(problemText))].join("\n"));
  return issues;
}

/** Omits issues that existed before, so that they do not block an unrelated change. */
export async function findNewIssues(
  before: ClusterState,
  after: Configuration,
  checkAgents: boolean,
): Promise<readonly Issue[]> {
  const { configuration } = before.revision;
  const agentIssues = checkAgents ? await findAgentIssues(changedResources(after, configuration), after) : [];
  const existingAgentIssues = agentIssues.length > 0 ? await findAgentIssues(configuration) : [];
  const existingIssues = new Set([...findIssues(configuration, before), ...existingAgentIssues].map(problemText));
  return [...findIssues(after, before), ...agentIssues].filter((issue) => !existingIssues.has(problemText(issue)));
}
