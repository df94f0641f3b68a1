/**
 * Quorate rule: a failure that awaits recovery while its resource is unmanaged or in maintenance proves nothing
 * afterwards, because the administrator may have caused or repaired it. When the resource is managed again, the DC
 * cleans it up on that node, and a new probe decides.
 */
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { CompileContext } from "./compile/context.js";
import { compileLocations } from "./compile/locations.js";
import { nodeReports, type OperationHistory } from "./node-reports.js";
import type { ObservedInstance } from "./observe/observation.js";

/** A failure that awaits recovery, and that a probe could show to be repaired. */
export interface RepairableFailure {
  /** The id in the node's operation history. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** Whether the resource is unmanaged or in maintenance on that node. */
  readonly isSuspended: boolean;
}

/** A probe cannot tell whether a failed stop, demote or migration has left something behind. */
const REPAIRABLE_OPERATIONS: readonly string[] = ["monitor", "start", "promote"];

const locationsOf = memoize(compileLocations);

/** Leaves out what the DC does not probe: without its history, such a resource would count as stopped. */
export function repairableFailures(context: CompileContext): RepairableFailure[] {
  const { input, settings, observation } = context;
  if (!settings.options["enable-startup-probes"]) return [];
  const isDiscovered = ({ resource }: ObservedInstance, node: number) =>
    !locationsOf(context).get(resource)?.undiscovered.has(node);
  return observation.nodes.flatMap(({ index, name: node, maintenance }) => {
    if (input.status.nodes[node]?.state !== "member") return [];
    const histories = nodeReports(input).get(node)?.histories ?? [];
    const records = new Map(histories.map(({ resource, operations }) => [resource, operations]));
    return observation.instances
      .filter((each) => each.kind !== "orphan" && (each.node ?? index) === index)
      .filter((each) => awaitsRecovery(each, records.get(each.historyId)) && isDiscovered(each, index))
      .map(({ historyId, resource }) => ({ resource: historyId, node, isSuspended: maintenance || !resource.managed }));
  });
}

/** Returns the failures that were suspended in `before`, and are due for recovery in `after`. */
export function resumedFailures(before: readonly RepairableFailure[], after: readonly RepairableFailure[]) {
  const wasSuspended = ({ resource, node }: RepairableFailure) =>
    before.some((each) => each.isSuspended && each.resource === resource && each.node === node);
  return after.filter((each) => !each.isSuspended && wasSuspended(each));
}

/**
 * Returns whether the records end in failures that the cluster would recover from. A failure with `on-fail=block` still
 * waits for the administrator's own cleanup.
 */
function awaitsRecovery({ resource }: ObservedInstance, records: readonly OperationHistory[] = []): boolean {
  if (!records.some(isFailedOperation)) return false;
  const lastAction = Math.max(...records.map(({ interval, callId }) => (interval === 0 ? callId : 0)));
  const failures = records.filter((record) => record.callId >= lastAction && isFailedOperation(record));
  const isRepairable = ({ operation, interval }: OperationHistory) =>
    REPAIRABLE_OPERATIONS.includes(operation) && resource.operation(operation, interval).onFail !== "block";
  return failures.length > 0 && failures.every(isRepairable);
}
