/** Classifies an operation record without reference to the configuration, for fail counts and status output. */
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import type { Values } from "../configuration.js";
import type { OperationRecord } from "../status.js";

type ResultFields = Pick<OperationRecord, "operation" | "interval" | "outcome" | "rc" | "expectedRc">;

export function isProbe(record: Pick<OperationRecord, "operation" | "interval">): boolean {
  return record.operation === "monitor" && record.interval === 0;
}

/**
 * Returns the source and target of a migration, from `CRM_meta_migrate_source` and `_target`. Empty for other
 * operations.
 */
export function migrationEndpoints({
  operation,
  params,
}: {
  readonly operation: string;
  readonly params: Values;
}): Pick<OperationRecord, "migrateSource" | "migrateTarget"> {
  const { CRM_meta_migrate_source: migrateSource, CRM_meta_migrate_target: migrateTarget } = params;
  if (operation !== "migrate_to" && operation !== "migrate_from") return {};
  return { ...(migrateSource ? { migrateSource } : {}), ...(migrateTarget ? { migrateTarget } : {}) };
}

/**
 * Returns whether the operation is recorded in the status. Notifications are not, because they change no state and
 * their results are ignored (Pacemaker Administration, "Clone Notifications").
 */
export function isRecordedInStatus({ operation }: Pick<OperationRecord, "operation">): boolean {
  return operation !== "notify";
}

/**
 * Returns whether the operation failed. A probe succeeds whether or not the resource is running, and "not installed"
 * counts as not running (Pacemaker Administration, "How Are OCF Return Codes Interpreted?").
 */
export function isFailedOperation(record: ResultFields): boolean {
  if (record.outcome === "pending") return false;
  if (isProbe(record)) return !isKnownState(record) && record.rc !== OcfRc.notInstalled;
  if (record.outcome !== "complete") return true;
  return withoutDegraded(record.rc) !== record.expectedRc;
}

/** Returns whether the agent reported that the resource is working but degraded. */
export function isDegraded({ outcome, rc }: OperationRecord): boolean {
  return outcome === "complete" && withoutDegraded(rc) !== rc;
}

/** Returns whether the result says that the resource is running, promoted or stopped. */
function isKnownState({ outcome, rc }: ResultFields): boolean {
  const healthyRc = withoutDegraded(rc);
  return (
    outcome === "complete" && (healthyRc === OcfRc.ok || healthyRc === OcfRc.notRunning || healthyRc === OcfRc.promoted)
  );
}

/** Maps a degraded exit code to its healthy equivalent. A degraded resource is reported but not recovered. */
export function withoutDegraded(rc: ExitCode): ExitCode {
  if (rc === OcfRc.degraded) return OcfRc.ok;
  return rc === OcfRc.degradedPromoted ? OcfRc.promoted : rc;
}

/** Returns whether the operation has stopped the resource, or has found it stopped. */
export function provesInactive({ outcome, operation, rc }: OperationRecord): boolean {
  return outcome === "complete" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
}
