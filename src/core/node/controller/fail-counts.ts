/** The status changes that record a failed operation. */
import type { Configuration } from "../../cib/configuration.js";
import { isFailedOperation, isProbe } from "../../cib/operation-result.js";
import { lastFailureKey, type NodeStatus, type OperationRecord } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { countFailure } from "../../transition/fail-counts.js";

/** Empty for a success or a probe. `wallNowMs` is in milliseconds since the epoch. */
export function failureChanges(
  configuration: Configuration,
  node: NodeName,
  status: NodeStatus | undefined,
  record: OperationRecord,
  failureTimeout: Millis,
  wallNowMs: number,
): readonly StatusChange[] {
  if (!isFailedOperation(record) || isProbe(record)) return [];
  const lastFailure = { kind: "operation", node, key: lastFailureKey(record.resource), record } as const;
  if (record.notReady) return [lastFailure];
  const set = countFailure(configuration, status?.attributes ?? {}, record, failureTimeout, wallNowMs);
  return [{ kind: "attributes", node, set, remove: [] }, lastFailure];
}
