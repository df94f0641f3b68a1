/** The last incidents, for `crm why`. The cluster has often recovered by the time that somebody asks. */

import { formatEntryId } from "../../../core/journal/entry.js";
import type { JournalEvent } from "../../../core/journal/event.js";
import type { Millis } from "../../../core/model/duration.js";
import { primitiveId, type ResourceId } from "../../../core/model/names.js";
import { groupEntries } from "../../../status/incidents/grouping.js";
import type { EntryGroup } from "../../../status/incidents/incident.js";
import { findIncidents } from "../../../status/incidents/incidents.js";
import { describeOutcome } from "../../../status/incidents/outcome-text.js";
import { CommandError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { formatTimestamp } from "../history/format.js";
import { readJournal } from "../history/journal.js";

const MAX_INCIDENTS = 5;
const DAY_MS: Millis = 86_400_000;

/** Oldest first. With `ids`, leaves out the incidents that involve only other resources. */
export async function recentIncidentLines(
  session: Session,
  now: number,
  ids?: readonly ResourceId[],
): Promise<string[]> {
  if (!session.isLive) return [];
  const journal = await readJournal(session).catch((error) => {
    // A user who may not read the journal still gets the rest of the answer.
    if (error instanceof CommandError) return [];
    throw error;
  });
  const unrelated = ids ? groupEntries(journal).filter((group) => !mayConcern(group, ids)) : [];
  const unrelatedIds = new Set(unrelated.map(({ first }) => formatEntryId(first.id)));
  const lines = findIncidents(journal)
    .filter(({ id, severity, time }) => severity !== "info" && now - time <= DAY_MS && !unrelatedIds.has(id))
    .sort((a, b) => a.time - b.time)
    .slice(-MAX_INCIDENTS)
    .map(
      (incident) => `  * ${formatTimestamp(incident.time)}  ${incident.summary} (${describeOutcome(incident, now)})`,
    );
  return lines.length > 0 ? ["Recent incidents (for more, run `crm history events`):", ...lines] : [];
}

/** An incident without resources, such as a stalled daemon, may concern every service. */
function mayConcern({ entries }: EntryGroup, ids: readonly ResourceId[]): boolean {
  const resources = entries.flatMap(({ event }) => resourceOf(event) ?? []);
  return resources.length === 0 || resources.some((resource) => ids.includes(primitiveId(resource)));
}

function resourceOf(event: JournalEvent): ResourceId | undefined {
  if (event.kind === "check") return event.check;
  return "resource" in event ? event.resource : undefined;
}
