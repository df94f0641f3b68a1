/** The last incidents, for `crm why`. The cluster has often recovered by the time that somebody asks. */

import { truncate } from "../../../core/journal/truncation.js";
import type { Millis } from "../../../core/model/duration.js";
import type { Incident } from "../../../status/incidents/incident.js";
import { findIncidents } from "../../../status/incidents/incidents.js";
import { describeOutcome } from "../../../status/incidents/outcome-text.js";
import type { IncidentScope } from "../../../status/incidents/scope.js";
import { CommandError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { formatTimestamp } from "../history/format.js";
import { readJournal } from "../history/journal.js";
import type { Detail } from "./why-detail.js";

const DAY_MS: Millis = 86_400_000;

/** Returns the incidents of the last day that were not routine, oldest first. */
export async function readRecentIncidents(session: Session, now: number, scope?: IncidentScope): Promise<Incident[]> {
  if (!session.isLive) return [];
  const journal = await readJournal(session).catch((error) => {
    // A user who may not read the journal still gets the rest of the answer.
    if (error instanceof CommandError) return [];
    throw error;
  });
  return findIncidents(journal, scope)
    .filter(({ severity, time }) => severity !== "info" && now - time <= DAY_MS)
    .sort((a, b) => a.time - b.time);
}

export function incidentLines(incidents: readonly Incident[], now: number, detail: Detail): string[] {
  const lines = incidents.slice(Math.max(0, incidents.length - detail.incidents)).map((incident) => {
    const summary = truncate(incident.summary, detail.incidentLength);
    return `  * ${formatTimestamp(incident.time)}  ${summary} (${describeOutcome(incident, now)})`;
  });
  return lines.length > 0 ? ["Recent incidents (for more, run `crm history events`):", ...lines] : [];
}
