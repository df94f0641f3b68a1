/** Interprets single operation records, and sorts records chronologically. */

import { isProbe, withoutDegraded } from "../../../cib/operations/operation-result.js";
import { ExecutionStatus } from "../../../cib/status.js";
import { type ExitCode, OcfRc } from "../../../model/ocf.js";
import type { OperationHistory } from "../node-reports.js";

/** `unusable`: a probe showed that the resource cannot run on this node, so it is not running there either. */
export type ResultClass = "pending" | "success" | "failure" | "unusable" | "irrelevant";

const STATE_CODES: ReadonlySet<ExitCode> = new Set([OcfRc.ok, OcfRc.notRunning, OcfRc.promoted]);
const UNUSABLE_CODES: ReadonlySet<ExitCode> = new Set([OcfRc.invalidParameter, OcfRc.notInstalled]);
const HARD_CODES: ReadonlySet<ExitCode> = new Set([
  ...UNUSABLE_CODES,
  OcfRc.unimplemented,
  OcfRc.insufficientPrivileges,
]);
const HARD_STATUSES: ReadonlySet<number> = new Set([
  ExecutionStatus.notSupported,
  ExecutionStatus.hardError,
  ExecutionStatus.notInstalled,
]);

/** Follows Pacemaker Administration, "How Are OCF Return Codes Interpreted?" and "OCF Return Codes". */
export function classifyResult(record: OperationHistory): ResultClass {
  const { operation, interval, status } = record;
  if (operation === "notify" || status === ExecutionStatus.cancelled) return "irrelevant";
  if (status === ExecutionStatus.pending) return "pending";
  // Pacemaker Explained, "Custom Recurring Operations": their failures cause no recovery.
  if (interval > 0 && operation !== "monitor") return "success";
  const rc = withoutDegraded(record.rc);
  // Old CIBs have the status `error` on every record with a nonzero exit code.
  const exited = status === ExecutionStatus.done || status === ExecutionStatus.error;
  if (isProbe(record)) {
    if (status === ExecutionStatus.notInstalled || (exited && UNUSABLE_CODES.has(rc))) return "unusable";
    return exited && STATE_CODES.has(rc) ? "success" : "failure";
  }
  if (!exited) return "failure";
  return rc === record.expectedRc ? "success" : "failure";
}

/** Returns whether a failure rules out its node (`hard`), all nodes (`fatal`) or none (`soft`). */
export function failureSeverity({ status, rc, interval, notReady }: OperationHistory): "soft" | "hard" | "fatal" {
  // Quorate rule: a missing precondition rules out the node only while it lasts (compile/readiness.ts).
  if (notReady) return "soft";
  if (HARD_STATUSES.has(status)) return "hard";
  if (status === ExecutionStatus.timedOut) return "soft";
  if (status === ExecutionStatus.fatalError || rc === OcfRc.notConfigured) return "fatal";
  // Quorate rule: from a monitor, 3 is usually the LSB status "not running" passed through, so it is recovered in
  // place.
  if (interval > 0 && rc === OcfRc.unimplemented) return "soft";
  return HARD_CODES.has(rc) ? "hard" : "soft";
}

/**
 * Sorts one node's records by call id (Pacemaker Explained, "Complex Operation History Example"). All results of a
 * recurring operation share a call id, so time decides between them, and in doubt the failure is the later one.
 */
export function sortChronologically(records: readonly OperationHistory[]): readonly OperationHistory[] {
  if (records.length < 2) return records;
  const failed = (record: OperationHistory) => Number(classifyResult(record) === "failure");
  const position = (record: OperationHistory) => (record.callId < 0 ? estimateCallId(record, records) : record.callId);
  return [...records].sort((a, b) => position(a) - position(b) || a.changedAt - b.changedAt || failed(a) - failed(b));
}

/**
 * Returns a sort position for a record without a call id: just before the first operation that a later transition
 * requested.
 */
function estimateCallId(record: OperationHistory, records: readonly OperationHistory[]): number {
  const isLater = (other: OperationHistory) =>
    other.imported?.transitionOwner === record.imported?.transitionOwner
      ? (other.imported?.transitionId ?? 0) > (record.imported?.transitionId ?? 0)
      : other.changedAt > (record.changedAt || Infinity);
  const later = records.filter((other) => other.callId >= 0 && isLater(other));
  return Math.min(Number.MAX_SAFE_INTEGER, ...later.map(({ callId }) => callId - 0.5));
}
