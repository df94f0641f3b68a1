/** The last incidents, for `crm why`. The cluster has often recovered by the time that somebody asks. */

import type { JournalEntry } from "../../../core/journal/entry.js";
import { truncate } from "../../../core/journal/truncation.js";
import type { Millis } from "../../../core/model/duration.js";
import { FOLLOW_UP_MS } from "../../../status/incidents/grouping.js";
import type { Incident } from "../../../status/incidents/incident.js";
import { findIncidents } from "../../../status/incidents/incidents.js";
import { appendOutcome } from "../../../status/incidents/outcome-text.js";
import type { IncidentScope } from "../../../status/incidents/scope.js";
import { CommandError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { formatTimestamp } from "../history/format.js";
import { readJournal } from "../history/journal.js";
import type { Detail } from "./why-detail.js";

const DAY_MS: Millis = 86_400_000;

export async function readJournalIfPermitted(session: Session): Promise<readonly JournalEntry[]> {
  if (!session.isLive) return [];
  return readJournal(session).catch((error) => {
    // A user who may not read the journal still gets the rest of the answer.
    if (error instanceof CommandError) return [];
    throw error;
  });
}

/** Returns the incidents of the last day that were not routine, oldest first. */
export function recentIncidents(journal: readonly JournalEntry[], now: number, scope?: IncidentScope): Incident[] {
  return findIncidents(journal, scope)
    .filter(({ severity, time }) => severity !== "info" && now - time <= DAY_MS)
    .reverse();
}

export function incidentLines(incidents: readonly Incident[], now: number, detail: Detail): string[] {
  const lines = selectIncidents(incidents, detail.incidents).map((incident) => {
    const summary = shortenSummary(incident, detail.incidentLength);
    return `  * ${formatTimestamp(incident.time)}  ${appendOutcome(summary, incident, now)}`;
  });
  return lines.length > 0 ? ["Recent incidents (for more, run `crm history events`):", ...lines] : [];
}

/** Returns the last `count` incidents. If some must be left out, the side effects of other incidents go first. */
function selectIncidents(incidents: readonly Incident[], count: number): Incident[] {
  const sideEffects = incidents.filter((incident) => incidents.some((other) => isSideEffect(incident, other)));
  const ranked = [...new Set([...sideEffects, ...incidents])];
  return incidents.filter((incident) => ranked.indexOf(incident) >= ranked.length - count);
}

/**
 * Returns whether the incident only accompanies the recovery from `cause`. A check may fail harmlessly meanwhile, and a node
 * that was cut off records its own view of the split.
 */
function isSideEffect({ kind, outcome, outage, time }: Incident, cause: Incident): boolean {
  if (outage || time > cause.time + (cause.durationMs ?? 0) + FOLLOW_UP_MS) return false;
  if (kind === "check-failure")
    return outcome === "recovered" && cause.kind === "resource-failure" && time >= cause.time;
  const isLoss = kind === "node-loss" || kind === "quorum-loss";
  return isLoss && cause.kind === "node-loss" && cause.outage !== undefined && time >= cause.time - FOLLOW_UP_MS;
}

/** Returns the summary in at most `length` characters. A long title leaves up to half of them for the result. */
function shortenSummary({ summary, title, result }: Incident, length: number): string {
  if (!result) return truncate(summary, length);
  const ending = `; ${result}`;
  return truncate(truncate(title, Math.max(Math.ceil(length / 2), length - ending.length)) + ending, length);
}
