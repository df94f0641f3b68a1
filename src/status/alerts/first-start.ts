/** Tells the start of a new or newly enabled service from an outage. No client has lost such a service. */

import { isImpaired } from "../../core/health/forecast/assessment.js";
import type { Fault } from "../../core/health/forecast/faults.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { Millis } from "../../core/model/duration.js";
import { primitiveId } from "../../core/model/names.js";
import { instanceViews } from "../../core/resources/scheduler/current.js";
import { isUnreachable } from "../cluster/membership.js";
import type { StatusModel } from "../model.js";
import type { NamedService } from "./services.js";

/** After a change, a service may wait this long for the probes, the starts of others and its provider. */
const TURN_MS: Millis = 120_000;
/** A check of a server fails until that has started. */
const NORMAL_FAULTS: readonly Fault["kind"][] = ["stopped", "unpromoted", "starting", "check", "undelivered"];

/**
 * Returns whether the service has not been provided since it was enabled, and is on its way. The timeouts of its
 * operations bound that time, and the first failure ends it.
 */
export function isFirstStart(service: NamedService, model: StatusModel, journal: readonly JournalEntry[]): boolean {
  const { state, view, now } = model;
  const { assessed, resources } = service;
  const faults = assessed.flatMap((each) => each.faults);
  if (!faults.every(({ kind }) => NORMAL_FAULTS.includes(kind)) || view.nodes.some(isUnreachable)) return false;
  if (resources.some((id) => view.observation.instancesOf.get(id)?.some((each) => each.failCounts.length > 0)))
    return false;
  const isWaiting = state.activity !== "" || faults.some(({ kind }) => kind === "undelivered");
  const isWorkedOn =
    assessed.filter(isImpaired).every((each) => each.state === "starting") ||
    (isWaiting && Math.abs(now - state.revision.time) < TURN_MS) ||
    view.resources
      .flatMap(instanceViews)
      .some(({ historyId, on }) => resources.includes(primitiveId(historyId)) && on.some(({ pending }) => pending));
  const periods = journal.flatMap(({ event }) => (event.kind === "serving" ? event.periods : []));
  const last = periods.findLast((period) => assessed.some(({ id }) => id === period.service));
  return isWorkedOn && (last === undefined || last.end?.reason === "disabled");
}
