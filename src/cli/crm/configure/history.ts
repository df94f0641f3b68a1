/** `crm configure history`: lists the stored revisions, newest first. All nodes store the same ones. */

import { findOrphans, isEmptyVersion, type Orphan } from "../../../core/cib/history.js";
import { formatVersion, type Revision } from "../../../core/cib/revision.js";
import { formatDate } from "../../../status/text/date.js";
import { usageError } from "../../common/command-error.js";
import { multiLine } from "../../common/output.js";
import { formatTable } from "../columns.js";
import { type Invocation, wantsJson } from "../command.js";

export async function history({ args, session, options }: Invocation): Promise<void> {
  if (args.length > 0) throw usageError(`history takes no arguments: '${args[0]}'`);
  const revisions = (await session.revisions()).filter(({ version }) => !isEmptyVersion(version));
  if (wantsJson(options)) session.print([multiLine(formatHistoryJson(revisions))]);
  else session.print(formatHistory(revisions));
}

function formatHistory(revisions: readonly Revision[]): readonly string[] {
  if (revisions.length === 0) return ["The cluster has never been configured."];
  const orphans = findOrphans(revisions);
  const rows = [...revisions].reverse().map((revision) => {
    const { version, time, author, comment } = revision;
    return [
      formatVersion(version),
      formatDate(time),
      author,
      `${comment}${revisionMarker(revision, revisions, orphans)}`,
    ];
  });
  return formatTable([["VERSION", "TIME", "AUTHOR", "COMMENT"], ...rows]);
}

function revisionMarker(revision: Revision, revisions: readonly Revision[], orphans: readonly Orphan[]): string {
  if (revision === revisions.at(-1)) return " (current)";
  const orphan = orphans.find((each) => each.revision === revision);
  return orphan ? ` (orphaned: superseded by ${formatVersion(orphan.supersededBy.version)})` : "";
}

/** The version in `format` increases with every incompatible change. Times are ISO 8601 in UTC. */
function formatHistoryJson(revisions: readonly Revision[]): string {
  const orphans = findOrphans(revisions);
  const entries = [...revisions].reverse().map((revision) => {
    const orphan = orphans.find((each) => each.revision === revision);
    return {
      version: formatVersion(revision.version),
      parent: revision.parent ? formatVersion(revision.parent) : null,
      time: new Date(revision.time).toISOString(),
      author: revision.author,
      comment: revision.comment,
      current: revision === revisions.at(-1),
      orphaned: orphan !== undefined,
      supersededBy: orphan ? formatVersion(orphan.supersededBy.version) : null,
    };
  });
  return JSON.stringify({ format: "quorate-configuration-history/1", revisions: entries }, undefined, 2);
}
