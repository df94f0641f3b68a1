/** `crm configure history`: lists the stored revisions, newest first. All nodes store the same ones. */

import { findOrphans, isEmptyVersion } from "../../../core/cib/revisions/history.js";
import { formatVersion, type Revision } from "../../../core/cib/revisions/revision.js";
import { formatDate } from "../../../status/text/date.js";
import { usageError } from "../../common/command-error.js";
import { multiLine } from "../../common/output.js";
import { formatTable } from "../columns.js";
import { type Invocation, wantsJson } from "../command.js";

export async function history({ args, session, options }: Invocation): Promise<void> {
  if (args.length > 0) throw usageError(`history takes no arguments: '${args[0]}'`);
  const revisions = (await session.revisions()).filter(({ version }) => !isEmptyVersion(version));
  const orphans = findOrphans(revisions);
  const entries = revisions.toReversed().map((revision, index) => {
    const successor = orphans.find((each) => each.revision === revision)?.supersededBy;
    return { ...revision, isCurrent: index === 0, supersededBy: successor && formatVersion(successor.version) };
  });
  if (wantsJson(options)) {
    // The version in `format` increases with every incompatible change.
    const document = { format: "quorate-configuration-history/1", revisions: entries.map(entryJson) };
    session.print([multiLine(JSON.stringify(document, undefined, 2))]);
  } else if (entries.length === 0) session.print(["The cluster has never been configured."]);
  else session.print(formatTable([["VERSION", "TIME", "AUTHOR", "COMMENT"], ...entries.map(entryRow)]));
}

type Entry = Revision & { readonly isCurrent: boolean; readonly supersededBy: string | undefined };

function entryRow({ version, time, author, comment, isCurrent, supersededBy }: Entry): string[] {
  const marker = isCurrent ? " (current)" : supersededBy ? ` (orphaned: superseded by ${supersededBy})` : "";
  return [formatVersion(version), formatDate(time), author, `${comment}${marker}`];
}

/** Returns the JSON form of a history entry. Times are ISO 8601 in UTC. */
function entryJson({ version, parent, time, author, comment, isCurrent, supersededBy }: Entry) {
  return {
    version: formatVersion(version),
    parent: parent ? formatVersion(parent) : null,
    time: new Date(time).toISOString(),
    author,
    comment,
    current: isCurrent,
    orphaned: supersededBy !== undefined,
    supersededBy: supersededBy ?? null,
  };
}
