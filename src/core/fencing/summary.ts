/** Summarizes a node's fencing configuration and history for display. */
import type { Configuration } from "../cib/configuration.js";
import type { ClusterStatus, FencingRecord } from "../cib/status.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { fenceDevices } from "./device.js";
import { checkTarget } from "./targets.js";
import { findTopologyLevels } from "./topology.js";
import { WATCHDOG } from "./watchdog.js";

/** `levels`: devices in the order they would be tried. `dynamic`: devices that must be queried for their targets. */
export interface FencingPlan {
  readonly levels: readonly (readonly ResourceId[])[];
  readonly dynamic: readonly ResourceId[];
}

export function fencingPlan(configuration: Configuration, node: NodeName): FencingPlan {
  const topology = findTopologyLevels(configuration, node);
  if (topology) return { levels: topology.map(({ devices }) => devices), dynamic: [] };
  const checks = fenceDevices(configuration).map((device) => ({ id: device.id, kind: checkTarget(device, node).kind }));
  return {
    levels: checks.filter(({ kind }) => kind === "yes").map(({ id }) => [id]),
    dynamic: checks.filter(({ kind }) => kind === "ask").map(({ id }) => id),
  };
}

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
