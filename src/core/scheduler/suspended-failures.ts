/**
 * Quorate rule: a failure that awaits recovery while its resource is unmanaged or in maintenance proves nothing
 * afterwards, because the administrator may have caused or repaired it. When the resource is managed again, the DC
 * cleans it up on that node, and a new probe decides.
 */
import { isFailedOperation } from "../cib/operation-result.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ScheduleInput } from "./input.js";
import { nodeReports, type OperationHistory } from "./node-reports.js";
import type { Observation, ObservedInstance } from "./observe/observation.js";

export interface SuspendedFailure {
  /** The id in the node's operation history. */
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** A probe cannot tell whether a failed stop, demote or migration has left something behind. */
const REPAIRABLE_OPERATIONS: readonly string[] = ["monitor", "start", "promote"];

export function suspendedFailures(input: ScheduleInput, { instances, nodes }: Observation): SuspendedFailure[] {
  return nodes.flatMap(({ index, name: node, maintenance }) => {
    if (input.status.nodes[node]?.state !== "member") return [];
    const histories = nodeReports(input).get(node)?.histories ?? [];
    return instances
      .filter(({ kind, resource }) => kind !== "orphan" && (maintenance || !resource.managed))
      .filter((each) => (each.node ?? index) === index)
      .filter((each) => awaitsRecovery(each, histories.find(({ resource }) => resource === each.historyId)?.operations))
      .map(({ historyId: resource }) => ({ resource, node }));
  });
}

/** The entries of `before` that are no longer suspended in `after`. */
export function resumedFailures(before: readonly SuspendedFailure[], after: readonly SuspendedFailure[]) {
  return before.filter(({ resource, node }) => !after.some((each) => each.resource === resource && each.node === node));
}

/** A failure with `on-fail=block` still waits for the administrator's own cleanup. */
function awaitsRecovery({ resource }: ObservedInstance, records: readonly OperationHistory[] = []): boolean {
  const lastAction = Math.max(...records.map(({ interval, callId }) => (interval === 0 ? callId : 0)));
  const failures = records.filter((record) => record.callId >= lastAction && isFailedOperation(record));
  const isRepairable = ({ operation, interval }: OperationHistory) =>
    REPAIRABLE_OPERATIONS.includes(operation) && resource.operation(operation, interval).onFail !== "block";
  return failures.length > 0 && failures.every(isRepairable);
}
