/** The recent change that `crm why` names as a suspect, with the command that reverts it. */
import { standingFileChanges } from "../../../core/change/standing-changes.js";
import { findSuspect, type Suspect } from "../../../core/change/suspects.js";
import { listPaths } from "../../../core/cib/files/managed-files.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { type Revision, versionKey } from "../../../core/cib/revisions/revision.js";
import { formatRoundedDuration } from "../../../core/model/duration.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { StatusModel } from "../../../status/model.js";
import { CommandError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { rollbackCommand } from "../file/paths.js";

/** Returns two lines, or none. `ids` are the primitives and checks of a service that has a problem. */
export async function suspectLines(
  session: Session,
  { state, now }: StatusModel,
  ids: readonly ResourceId[],
  problemTime: number,
): Promise<string[]> {
  if (!session.isLive) return [];
  const history = await session.revisions().catch((error: unknown) => {
    // A user who may not read the history still gets the rest of the answer.
    if (error instanceof CommandError) return [];
    throw error;
  });
  const suspect = findSuspect(history, ids, problemTime);
  if (!suspect) return [];
  const { author, time } = suspect.kind === "files" ? suspect : suspect.after;
  const names =
    suspect.kind === "files"
      ? suspect.files.map(({ path }) => path)
      : suspect.objects.flatMap((path) => path.slice(-1));
  return [
    `Suspect: ${author} changed ${listPaths(names)} ${formatRoundedDuration(Math.max(0, now - time))} ago.`,
    `  ${adviseRevert(suspect, state.revision)}`,
  ];
}

function adviseRevert(suspect: Suspect, current: Revision): string {
  if (suspect.kind === "files") return `To revert that: ${rollbackCommand(suspect.files)}`;
  const command = `crm configure rollback ${versionKey(suspect.before.version)}`;
  const isCurrent = differingObjects(suspect.after.configuration, current.configuration).length === 0;
  if (isCurrent) return `To revert that: ${command}`;
  // Without a version, the rollback keeps a standby or a ban that was set since.
  const isLast =
    suspect.laterChanges === 0 && standingFileChanges(current).every(({ time }) => time < suspect.after.time);
  return isLast ? "To revert that: crm configure rollback" : `To revert that and all later changes: ${command}`;
}
