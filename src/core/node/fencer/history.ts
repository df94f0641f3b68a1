/**
 * What is remembered of fencing: the newest 100 records, the same at every member, kept across restarts.
 *
 * The status is in memory only; after a restart of everything its records are found again in the journal, which is on the
 * disk of every node. So a member that was shot and comes back, or a new one, knows when who was fenced, and why.
 */

import type { ClusterStatus, FencingRecord } from "../../cib/status.js";
import { MAX_FENCING_RECORDS } from "../../cib/status-changes.js";
import { VIEW_CHANGED } from "../../fencing/outcome.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { StepContext } from "../context/step-context.js";
import { changeStatus } from "../replication/broadcast.js";

/**
 * Of the tables that members brought into a view, newest first, and of the journal. What was under way is over, but for what
 * the present DC is about itself: `underWay`, by id.
 */
export function mergedFencing(
  tables: readonly ClusterStatus[],
  entries: readonly JournalEntry[],
  underWay: readonly string[],
): readonly FencingRecord[] {
  const known = new Map<string, FencingRecord>();
  for (const record of [...tables.flatMap(({ fencing }) => fencing), ...newestFirst(entries)]) {
    const other = known.get(record.id);
    if (!other || saysMore(record, other)) known.set(record.id, record);
  }
  const inOrder = [...known.values()].sort((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
  return inOrder
    .slice(-MAX_FENCING_RECORDS)
    .map((record) => (underWay.includes(record.id) ? record : closeOrphaned(record)));
}

/** How it ended; and that somebody has seen that. */
function saysMore(record: FencingRecord, other: FencingRecord): boolean {
  if (record.state === "pending") return false;
  return other.state === "pending" || (record.seen === true && other.seen !== true);
}

/** At the DC, when it was given entries that it lacked. */
export function recallFencing(context: StepContext, entries: readonly JournalEntry[]): void {
  if (context.dc.phase !== "ready") return;
  const { fencing } = context.state.status;
  const oldest = fencing.length < MAX_FENCING_RECORDS ? Number.NEGATIVE_INFINITY : (fencing[0]?.time ?? 0);
  const missing = mergedFencing([], entries, []).filter(
    ({ id, time }) => time > oldest && !fencing.some((record) => record.id === id),
  );
  changeStatus(
    context,
    missing.map((record) => ({ kind: "fencing", record })),
    { kind: "nothing" },
  );
}

function newestFirst(entries: readonly JournalEntry[]): readonly FencingRecord[] {
  return entries.flatMap(({ event }) => (event.kind === "fencing" ? [event.record] : [])).reverse();
}

/** The DC that would have said how it ended is gone, or has begun anew: if it is still needed, it is ordered again. */
function closeOrphaned(record: FencingRecord): FencingRecord {
  return record.state === "pending" ? { ...record, state: "failed", reason: VIEW_CHANGED.text } : record;
}
