/** `crm configure diff` and `rollback`. Revisions are identified by the versions that `history` lists. */

import {
  type ConfigurationChange,
  revertChange,
  standingChanges,
  standingFileChanges,
} from "../../../core/change/standing-changes.js";
import { NO_APPLIED_FILE } from "../../../core/cib/applied-file/record.js";
import { withCurrentDrbdBans } from "../../../core/cib/constraints/drbd-bans.js";
import { withoutRemovedParameters } from "../../../core/cib/migrations/removed-parameters.js";
import { describeOperatingState } from "../../../core/cib/operating-state.js";
import { findRevision, isEmptyVersion } from "../../../core/cib/revisions/history.js";
import { formatVersion, type Revision, versionKey } from "../../../core/cib/revisions/revision.js";
import { shellQuote } from "../../../core/model/shell.js";
import { formatDate } from "../../../status/text/date.js";
import { noSuchObject, unsafe, usageError } from "../../common/command-error.js";
import { formatChanges } from "../../operations/change-lines.js";
import { reportDeclined, type Session } from "../../operations/session.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { rollbackCommand } from "../file/paths.js";

/**
 * Prints the changes between two revisions: `diff [A [B]]`. B defaults to the current revision, and A to its parent.
 */
export async function diff({ args, session }: Invocation): Promise<void> {
  const revisions = (await session.revisions()).filter(({ version }) => !isEmptyVersion(version));
  const current = revisions.at(-1);
  const [from, to] = args.map((versionText) => findByVersion(versionText, revisions));
  const before = from ?? (current?.parent && findRevision(revisions, current.parent));
  const after = to ?? current;
  if (!before || !after)
    throw noSuchObject("there is no earlier revision to compare with; see `crm configure history`");
  const lines = formatChanges(before.configuration, after.configuration);
  if (lines.length === 0)
    session.info(`${formatVersion(before.version)} and ${formatVersion(after.version)} are identical`);
  session.print(lines);
}

/** Writes a new revision with the content of the old one, so the history is preserved. Without a version, asks first. */
export async function rollback(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const history = await session.revisions();
  const current = state.revision.configuration;
  const [version] = args;
  const change = version === undefined ? announceLastChange(session, history, state.revision) : undefined;
  const target = change?.before ?? findByVersion(version ?? "", history);
  const restored = change ? revertChange(change, current) : withCurrentDrbdBans(target.configuration, current);
  const configuration = withoutRemovedParameters(restored);
  for (const line of formatChanges(current, configuration)) session.info(line);
  if (change && !(await session.confirm("Do you want to undo this change"))) return reportDeclined(session);
  const exitCode = await validateAndStage(call, state, configuration, true);
  if (session.pendingChanges.hasChanges) {
    session.pendingChanges.markAsRollback(target.version);
    if (state.revision.applied) session.pendingChanges.stageAppliedFile(target.applied ?? NO_APPLIED_FILE);
  }
  return exitCode;
}

/** Returns the last change of an administrator, and names it. Throws CommandError if there is none, or if it is a rollout. */
function announceLastChange(session: Session, history: readonly Revision[], current: Revision): ConfigurationChange {
  if (session.pendingChanges.hasChanges)
    throw usageError("there are pending changes: commit them, or discard them with `refresh`");
  const [change] = standingChanges(history);
  const [rollout] = standingFileChanges(current);
  if (rollout && rollout.time >= (change?.after.time ?? 0)) {
    const lines = [
      `nothing was changed, because the last change is a rollout by ${rollout.author}; to undo it, run: ${rollbackCommand(rollout.files)}`,
    ];
    if (change)
      lines.push(
        `to return to the configuration before ${describeChange(change)}, run: crm configure rollback ${shellQuote(versionKey(change.before.version))}`,
      );
    throw unsafe(lines.join("\n"));
  }
  if (!change) throw noSuchObject("the history has no change to undo; see `crm configure history`");
  session.info(
    `the last change is ${describeChange(change)}; undoing it returns to ${formatVersion(change.before.version)}`,
  );
  const earlierState = describeOperatingState(change.after.configuration);
  const laterState = describeOperatingState(current.configuration).filter((each) => !earlierState.includes(each));
  if (laterState.length > 0) session.info(`keeping what was set since: ${laterState.join(", ")}`);
  return change;
}

function describeChange({ after: { version, author, time, comment } }: ConfigurationChange): string {
  return `${formatVersion(version)} (${author}, ${formatDate(time)}: ${comment})`;
}

/**
 * Finds a revision by its version (`7.3`), or by its number alone (`3`) if that is unambiguous. Partitions that were forced
 * in turn can use the same version, so it may have the generation as a prefix (`1767225600000/7.3`).
 */
function findByVersion(versionText: string, revisions: readonly Revision[]): Revision {
  const exact = revisions.find(({ version }) => versionKey(version) === versionText);
  if (exact) return exact;
  if (!/^(\d+\/)?\d+(\.\d+)?$/.test(versionText))
    throw usageError(`'${versionText}' is not a configuration version such as 7.3`);
  const matches = revisions.filter(
    ({ version }) => formatVersion(version) === versionText || String(version.number) === versionText,
  );
  const [revision, ...otherMatches] = matches;
  const formatVersions = (listed: readonly Revision[]) => listed.map(({ version }) => versionKey(version)).join(", ");
  if (!revision) throw noSuchObject(`revision ${versionText} not found; see \`crm configure history\``);
  if (otherMatches.length > 0)
    throw usageError(`ambiguous version ${versionText}: it could be ${formatVersions(matches)}`);
  return revision;
}
