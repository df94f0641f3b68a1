/**
 * Validates a changed configuration and adds it to the pending changes. Only issues that the change introduces are
 * reported.
 */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../core/cib/configuration.js";
import { type Translated, translateChange } from "../../core/cib/legacy/translate.js";
import type { Issue } from "../../core/cib/validation/issue.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { changedResources, findAgentIssues, findIssues } from "./configuration-issues.js";
import type { CommandContext } from "./session.js";

/**
 * Validates and stages `after`. Throws CommandError with all new errors. `before` is the state that `after` was derived
 * from. With `replaceAll`, `after` replaces the configuration instead of being merged with concurrent changes.
 */
export async function validateAndStage(
  call: CommandContext,
  before: ClusterState,
  after: Configuration,
  replaceAll = false,
): Promise<number> {
  const { configuration, notes } = translateEdited(before, after);
  const warnings = await requireValid(before, configuration, !call.session.options.force);
  return stageChange(call, before, configuration, [...notes, ...warnings].map(problemText), replaceAll);
}

/** Translates the legacy options that a command has set. They override the existing values of their successors. */
export function translateEdited(before: ClusterState, after: Configuration): Translated {
  return translateChange(before.revision.configuration, after, { isInInput: () => false });
}

/** Returns the new warnings. Throws CommandError with all new errors. */
export async function requireValid(
  before: ClusterState,
  after: Configuration,
  checkAgents: boolean,
): Promise<readonly Issue[]> {
  const issues = await findNewIssues(before, after, checkAgents);
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new CommandError(ExitCode.invalidConfiguration, errors.map(problemText).join("\n"));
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

/** Stages a configuration that has already been validated, and prints its warnings. */
export async function stageChange(
  { session, line }: CommandContext,
  before: ClusterState,
  after: Configuration,
  warnings: readonly string[],
  replaceAll = false,
): Promise<number> {
  for (const warning of warnings) session.warn(warning);
  if (isDeepStrictEqual(after, before.revision.configuration)) {
    session.pendingChanges.confirmUnchanged(before);
    session.info("the configuration is already up to date; nothing was changed");
  } else session.pendingChanges.stage(before, after, line, replaceAll);
  return ExitCode.ok;
}
