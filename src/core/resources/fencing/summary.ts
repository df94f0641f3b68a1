/** Summarizes a node's fencing history for display. */
import type { DeviceResponse } from "../../cib/health/conditions.js";
import { type ClusterStatus, type FencingRecord, operationKey } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { WATCHDOG } from "./watchdog.js";

/** Returns the fencing history without the records that an administrator has cleaned up. */
export function visibleFencingHistory({ fencing }: ClusterStatus): readonly FencingRecord[] {
  return fencing.filter(({ seen }) => seen !== true);
}

/** Returns the most recent successful fencing of `node` that a device confirmed. Watchdog fencing does not count. */
export function lastConfirmedFencing(history: readonly FencingRecord[], node: NodeName): FencingRecord | undefined {
  return history.findLast(
    ({ target, state, action, device }) =>
      target === node && state === "succeeded" && action !== "on" && device !== "" && device !== WATCHDOG,
  );
}

/**
 * Returns the latest failed test that casts doubt on `device` fencing `node`, or undefined if there is none. The cause
 * may be the device's password as well as one plug's name, so a failure counts for all nodes of the device. It ends for
 * all when its own target has been fenced, or has been removed, and for any other node when that one has been fenced.
 */
export function findFailedTest(
  { fencing, nodes }: ClusterStatus,
  device: ResourceId,
  node: NodeName,
): FencingRecord | undefined {
  return fencing.findLast(({ failedDevices, target }, index) => {
    if (!failedDevices?.includes(device) || !Object.hasOwn(nodes, target)) return false;
    const later = fencing.slice(index + 1);
    return !lastConfirmedFencing(later, target) && !lastConfirmedFencing(later, node);
  });
}

/**
 * Returns the failure if `device` did not respond when a client last asked it, as in the first step of `crm fence test`.
 * A later start of the device, or a fencing by it, ends the failure too.
 */
export function findFailedQuery({ fencing, nodes }: ClusterStatus, device: ResourceId): DeviceResponse | undefined {
  const responses = Object.values(nodes).flatMap(({ conditions }) => conditions?.machine?.deviceResponses ?? []);
  const [latest] = responses.filter((each) => each.device === device).sort((a, b) => b.time - a.time);
  if (!latest?.hasFailed) return undefined;
  const starts = Object.values(nodes).flatMap(({ operations }) => operations[operationKey(device, "start", 0)] ?? []);
  const hasStarted = starts.some(
    (start) => start.outcome === "complete" && start.rc === OcfRc.ok && start.lastRcChange > latest.time,
  );
  const hasFenced = fencing.some(
    (each) => each.device === device && each.state === "succeeded" && each.time > latest.time,
  );
  return hasStarted || hasFenced ? undefined : latest;
}

/** Returns the record of the fencing that made a node `fenced`. Undefined for a node in any other state. */
export function currentFencing({ nodes, fencing }: ClusterStatus, node: NodeName): FencingRecord | undefined {
  if (nodes[node]?.state !== "fenced") return undefined;
  return fencing.findLast(({ target, state, action }) => target === node && state === "succeeded" && action !== "on");
}

/** Returns whether a failed attempt needs no more attention, because a later one has succeeded. */
export function isResolved(record: FencingRecord, { fencing }: ClusterStatus): boolean {
  const { target, action, time } = record;
  const isRetry = (other: FencingRecord) => other.target === target && (other.action === "on") === (action === "on");
  return fencing.some((other) => isRetry(other) && other.state === "succeeded" && other.time >= time);
}
