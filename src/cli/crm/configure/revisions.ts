/** `crm configure diff` and `rollback`. Revisions are identified by the versions that `history` lists. */
import { findRevision, isEmptyVersion } from "../../../core/cib/history.js";
import { formatVersion, type Revision } from "../../../core/cib/revision.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { formatChanges } from "./change-lines.js";

/** `diff [A [B]]`. B defaults to the current revision, and A to its parent. */
export async function diff({ args, session }: Invocation): Promise<number> {
  const revisions = (await session.revisions()).filter(({ version }) => !isEmptyVersion(version));
  const last = revisions.at(-1);
  const [from, to] = args.map((word) => findByVersion(word, revisions));
  const before = from ?? (last?.parent && findRevision(revisions, last.parent));
  const after = to ?? last;
  if (!before || !after)
    throw noSuchObject("there is no earlier revision to compare with; see `crm configure history`");
  const lines = formatChanges(before.configuration, after.configuration);
  if (lines.length === 0)
    session.info(`${formatVersion(before.version)} and ${formatVersion(after.version)} are identical`);
  session.print(lines);
  return ExitCode.ok;
}

/** Writes a new revision with the content of the old one, so the history is preserved. */
export async function rollback(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const { configuration } = findByVersion(args[0] ?? "", await session.revisions());
  for (const line of formatChanges(state.revision.configuration, configuration)) session.info(line);
  return validateAndStage(call, state, configuration, true);
}

/** Finds a revision by its full version (`7.3`), or by its number alone (`3`) if that is unambiguous. */
function findByVersion(word: string, revisions: readonly Revision[]): Revision {
  if (!/^\d+(\.\d+)?$/.test(word)) throw usageError(`'${word}' is not a configuration version such as 7.3`);
  const found = revisions.filter(({ version }) => formatVersion(version) === word || String(version.number) === word);
  const [revision, ...more] = found;
  const versions = (all: readonly Revision[]) => all.map(({ version }) => formatVersion(version)).join(", ");
  if (!revision) throw noSuchObject(`revision ${word} not found; see \`crm configure history\``);
  if (more.length > 0) throw usageError(`ambiguous version ${word}: it could be ${versions(found)}`);
  return revision;
}
