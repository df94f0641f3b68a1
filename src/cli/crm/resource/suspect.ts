/** The recent change that `crm why` names as a suspect, with the command that reverts it. */
import { standingFileChanges } from "../../../core/change/standing-changes.js";
import { findSuspect, type Suspect } from "../../../core/change/suspects.js";
import { listPaths } from "../../../core/cib/files/managed-files.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { type Revision, versionKey } from "../../../core/cib/revisions/revision.js";
import { formatRoundedDuration, type Millis } from "../../../core/model/duration.js";
import { primitiveId, type ResourceId } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import { DEFAULT_DISPLAY } from "../../../status/display-options.js";
import type { Incident } from "../../../status/incidents/incident.js";
import type { IncidentScope } from "../../../status/incidents/scope.js";
import type { StatusModel } from "../../../status/model.js";
import { failedActions } from "../../../status/resources/history.js";
import { CommandError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { rollbackCommand } from "../file/paths.js";
import { readJournalIfPermitted, recentIncidents } from "./recent-incidents.js";

/** A change that breaks a running service is expected to show within this time. */
const EFFECT_DELAY_MS: Millis = 120_000;

/**
 * Returns two lines, or none. `ids` are the primitives and checks of a service that has a problem. `problemTime` is in
 * milliseconds since 1970, or undefined if it is unknown.
 */
export async function suspectLines(
  session: Session,
  model: StatusModel,
  ids: readonly ResourceId[],
  scope: IncidentScope,
  problemTime: number | undefined,
): Promise<string[]> {
  if (!session.isLive) return [];
  const { state, now } = model;
  const history = await session.revisions().catch((error: unknown) => {
    // A user who may not read the history still gets the rest of the answer.
    if (error instanceof CommandError) return [];
    throw error;
  });
  const suspect = findSuspect(history, ids, problemTime ?? now);
  if (!suspect) return [];
  const { author, time } = suspect.kind === "files" ? suspect : suspect.after;
  if (!hasFailedAction(model, ids)) {
    const incidents = recentIncidents(await readJournalIfPermitted(session), now, scope);
    const current = incidents.find(({ outage }) => outage && outage.state !== "ended");
    if (current && isLossOfNodes(current) && model.view.nodes.some(({ online }) => !online)) return [];
    const start = problemTime ?? current?.time;
    if (start !== undefined && hasWorkedAfter(time, start, incidents)) return [];
  }
  const names =
    suspect.kind === "files"
      ? suspect.files.map(({ path }) => path)
      : suspect.objects.flatMap((path) => path.slice(-1));
  return [
    `Suspect: ${author} changed ${listPaths(names)} ${formatRoundedDuration(Math.max(0, now - time))} ago.`,
    `  ${adviseRevert(suspect, state.revision)}`,
  ];
}

function isLossOfNodes({ kind, outage }: Incident): boolean {
  return ["node-loss", "quorum-loss", "node-shutdown", "fencing"].includes(kind) || outage?.isLowerBound === true;
}

/** Returns whether an action other than a monitor has failed. A mistake can stay hidden until the next start or stop. */
function hasFailedAction(model: StatusModel, ids: readonly ResourceId[]): boolean {
  return failedActions(model, DEFAULT_DISPLAY).some(
    ({ record }) => record.operation !== "monitor" && ids.includes(primitiveId(record.resource)),
  );
}

/**
 * Returns whether a service had no problem for a while after a change. `problemTime` dates only the newest symptom, so
 * the service's incidents tell when a repeated failure began. Times are in milliseconds since 1970.
 */
export function hasWorkedAfter(
  changeTime: number,
  problemTime: number,
  incidents: readonly Pick<Incident, "time" | "outcome">[],
): boolean {
  const related = incidents.filter(
    ({ time, outcome }) => time >= changeTime || outcome === "ongoing" || outcome === "unresolved",
  );
  return Math.min(problemTime, ...related.map(({ time }) => time)) > changeTime + EFFECT_DELAY_MS;
}

function adviseRevert(suspect: Suspect, current: Revision): string {
  if (suspect.kind === "files") return `To revert that: ${rollbackCommand(suspect.files)}`;
  const command = `crm configure rollback ${shellQuote(versionKey(suspect.before.version))}`;
  const isCurrent = differingObjects(suspect.after.configuration, current.configuration).length === 0;
  if (isCurrent) return `To revert that: ${command}`;
  // Without a version, the rollback keeps a standby or a ban that was set since.
  const isLast =
    suspect.laterChanges === 0 && standingFileChanges(current).every(({ time }) => time < suspect.after.time);
  return isLast ? "To revert that: crm configure rollback" : `To revert that and all later changes: ${command}`;
}
