/**
 * Validates a changed configuration and adds it to the pending changes. Only issues that the change introduces are
 * reported.
 */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../core/cib/configuration.js";
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";
import { ExitCode } from "../common/exit-codes.js";
import { requireValid, translateEdited } from "./configuration-issues.js";
import type { CommandContext, Session } from "./session.js";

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

/** Stages a configuration that has already been validated, and prints its warnings. */
export async function stageChange(
  { session, line }: CommandContext,
  before: ClusterState,
  after: Configuration,
  warnings: readonly string[],
  replaceAll = false,
  secrets?: SecretValues,
): Promise<number> {
  await warnOfChange(session, before, after, warnings);
  if (secrets) session.pendingChanges.stageSecrets(secrets);
  if (!secrets && isDeepStrictEqual(after, before.revision.configuration)) {
    session.pendingChanges.confirmUnchanged(before);
    session.info("the configuration is already up to date; nothing was changed");
  } else session.pendingChanges.stage(before, after, line, replaceAll);
  return ExitCode.ok;
}

/** Prints `warnings`, and any new one about the quorum of a pair. */
export async function warnOfChange(
  session: Session,
  before: ClusterState,
  after: Configuration,
  warnings: readonly string[],
): Promise<void> {
  for (const warning of warnings) session.warn(warning);
  if (before.membership.quorum.twoNode) {
    const { pairWarning } = await import("./pair-quorum.js");
    const warning = pairWarning(before, after);
    if (warning && warning !== pairWarning(before, before.revision.configuration)) session.warn(warning);
  }
}
