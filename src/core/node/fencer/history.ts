/**
 * The fencing history: the newest 100 records, identical on all members.
 *
 * The status exists only in memory, so after a full cluster restart the records are recovered from the journal, which
 * every node keeps on disk.
 */

import type { ClusterStatus, FencingRecord, OneShotRequest } from "../../cib/status.js";
import { MAX_FENCING_RECORDS } from "../../cib/status-changes.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { NodeName } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { interruptedAttempts, VIEW_CHANGED } from "../../resources/fencing/outcome.js";
import { WATCHDOG } from "../../resources/fencing/watchdog.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/**
 * Merges the fencing records of the members' statuses (newest first) and of the journal. Returns them oldest first.
 * Pending records are marked as failed, except those in `inFlightIds`, which the current DC is still executing.
 */
export function mergeFencingHistory(
  statuses: readonly ClusterStatus[],
  entries: readonly JournalEntry[],
  inFlightIds: readonly string[],
): readonly FencingRecord[] {
  const recordsById = new Map<string, FencingRecord>();
  for (const record of [...statuses.flatMap(({ fencing }) => fencing), ...fencingRecordsNewestFirst(entries)]) {
    const other = recordsById.get(record.id);
    if (!other || supersedes(record, other)) recordsById.set(record.id, record);
  }
  const inOrder = [...recordsById.values()].sort((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
  return inOrder
    .slice(-MAX_FENCING_RECORDS)
    .map((record) => (inFlightIds.includes(record.id) ? record : failOrphanedRecord(record)));
}

/**
 * Returns whether `record` replaces `other`. A finished record supersedes a pending one, and a cleaned-up record
 * (`seen`) supersedes one that is not.
 */
function supersedes(record: FencingRecord, other: FencingRecord): boolean {
  if (record.state === "pending") return false;
  return other.state === "pending" || (record.seen === true && other.seen !== true);
}

/** Adds missing fencing records to the status after the DC has received journal entries that it lacked. */
export function restoreFencingHistory(context: StepContext, entries: readonly JournalEntry[]): void {
  if (context.dc.phase !== "ready") return;
  const { fencing } = context.state.status;
  const oldestKeptTime = fencing.length < MAX_FENCING_RECORDS ? Number.NEGATIVE_INFINITY : (fencing[0]?.time ?? 0);
  const missing = mergeFencingHistory([], entries, []).filter(
    ({ id, time }) => time > oldestKeptTime && !fencing.some((record) => record.id === id),
  );
  changeStatus(
    context,
    missing.map((record) => ({ kind: "fencing", record })),
    { kind: "nothing" },
  );
}

function fencingRecordsNewestFirst(entries: readonly JournalEntry[]): readonly FencingRecord[] {
  return entries.flatMap(({ event }) => (event.kind === "fencing" ? [event.record] : [])).reverse();
}

/**
 * Returns the record, marked as interrupted if it is still pending, because no DC will report its result. If the
 * fencing is still needed, the scheduler requests it again.
 */
function failOrphanedRecord(record: FencingRecord): FencingRecord {
  return record.state === "pending"
    ? { ...record, state: "failed", reason: VIEW_CHANGED.text, interrupted: true }
    : record;
}

/**
 * Completes the interrupted attempts whose targets have already rebooted and rejoined, if a member has the device's
 * confirmation. An administrator's request for such a fencing is fulfilled, and would otherwise reset the node again.
 */
export function completeInterruptedFencings(
  context: StepContext,
  before: ClusterStatus,
  fencing: readonly FencingRecord[],
): Pick<ClusterStatus, "fencing" | "oneShotRequests"> {
  const { reports } = context.dc;
  const confirmed = Object.values(reports).flatMap(({ confirmedFencings }) => confirmedFencings);
  const restarted = Object.entries(reports).flatMap(([node, { nodeStatus }]) =>
    nodeStatus.incarnation > (before.nodes[node]?.incarnation ?? 0) ? node : [],
  );
  const completed = restarted
    .flatMap((node) => interruptedAttempts(fencing, node))
    .filter(({ id, action }) => action === "reboot" && confirmed.includes(id));
  // A watchdog confirms nothing, and its node may be back before the wait for it has ended.
  const wasReset = (node: NodeName) =>
    restarted.includes(node) && before.fencing.findLast(({ target }) => target === node)?.device === WATCHDOG;
  const isFulfilled = (request: OneShotRequest) =>
    request.kind === "fence" &&
    (wasReset(request.node) || (request.action !== "off" && completed.some(({ target }) => target === request.node)));
  const succeed = (record: FencingRecord): FencingRecord => {
    const reason = traceCause(context, cause("confirmed-late", [], "confirmed after a change of DC"));
    return { ...record, state: "succeeded", reason, progress: "", interrupted: false };
  };
  return {
    fencing: fencing.map((record) => (completed.includes(record) ? succeed(record) : record)),
    oneShotRequests: before.oneShotRequests.filter((request) => !isFulfilled(request)),
  };
}
