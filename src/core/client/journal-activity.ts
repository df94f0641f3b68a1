/** The activity of a DC below feature level 3, which does not answer `get-activity`, but journals each transition. */

import type { JournalEntry } from "../journal/entry.js";
import { sameViewId } from "../model/view-id.js";
import { type Activity, plannedActivity } from "../protocol/activity.js";
import type { ClusterState } from "../protocol/client-api.js";

/** `entries` are the newest ones. A scheduler run has no entry until it ends, so one idle result proves little. */
export function activityInJournal({ view, status }: ClusterState, entries: readonly JournalEntry[]): Activity {
  if (!sameViewId(view?.id, status.quorum?.view)) return { text: "synchronising members" };
  const last = entries.findLast(
    ({ id, event }) => sameViewId(id.view, view?.id) && ["decided", "ordered", "transition-ended"].includes(event.kind),
  );
  const isRunning = last !== undefined && last.event.kind !== "transition-ended";
  const { text, operations } = plannedActivity(status, isRunning ? "a transition is running" : undefined, []);
  // The journal does not list the operations that are only planned.
  return isRunning && operations.length === 0 ? { text } : { text, operations };
}
