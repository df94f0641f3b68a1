/** `crm configure diff` and `rollback`. Revisions are identified by the versions that `history` lists. */

import { NO_APPLIED_FILE } from "../../../core/cib/applied-file/record.js";
import { findRevision, isEmptyVersion } from "../../../core/cib/revisions/history.js";
import { formatVersion, type Revision, versionKey } from "../../../core/cib/revisions/revision.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { formatChanges } from "../../operations/change-lines.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";

/** `diff [A [B]]`. B defaults to the current revision, and A to its parent. */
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

/** Writes a new revision with the content of the old one, so the history is preserved. */
export async function rollback(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const { configuration, applied = NO_APPLIED_FILE } = findByVersion(args[0] ?? "", await session.revisions());
  for (const line of formatChanges(state.revision.configuration, configuration)) session.info(line);
  const exitCode = await validateAndStage(call, state, configuration, true);
  if (state.revision.applied && session.pendingChanges.hasChanges) session.pendingChanges.stageAppliedFile(applied);
  return exitCode;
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
