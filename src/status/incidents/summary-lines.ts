/** Matches the lines of a transition's summary with operations, and with the lines of the next transition. */

import type { DispatchedAction, JournalEvent } from "../../core/journal/event.js";
import { primitiveId } from "../../core/model/names.js";
import type { SummaryLine } from "../../core/resources/scheduler/graph.js";

/** Returns whether the action concerns the resource of the change, on one of its nodes. */
export function isPartOf({ resource, node }: DispatchedAction, { subject, from, to }: SummaryLine): boolean {
  return primitiveId(resource) === primitiveId(subject) && (node === from || node === to);
}

/** Returns whether the event is the result of the operation that the change leads up to. */
export function concludes(event: JournalEvent, line: SummaryLine): boolean {
  if (event.kind !== "operation" || !isPartOf(event, line)) return false;
  if (["stop", "promote", "demote"].includes(line.change)) return event.operation === line.change;
  return ["start", "migrate_from", "reload", "reload-agent"].includes(event.operation);
}

/** Returns whether `line` is the rest of the `earlier` change. After its stop, a move or a recovery is a start. */
export function repeats(line: SummaryLine, earlier: SummaryLine): boolean {
  if (primitiveId(line.subject) !== primitiveId(earlier.subject) || line.to !== earlier.to) return false;
  return line.change === "start" || (line.change === earlier.change && line.from === earlier.from);
}
