/**
 * Which past fencing still counts as a passed test. Its device must still be one of the node's, and have the same target.
 *
 * Versions before 0.3.0 passed the node's name in place of a device's own `port` or `nodename`. That value may be stale,
 * and a test that they passed says nothing about it.
 */
import type { Configuration } from "../../cib/configuration.js";
import type { ClusterStatus, FencingRecord } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { fenceDevices } from "./device.js";
import { enabledDevicesOf } from "./plan.js";
import { lastConfirmedFencing } from "./summary.js";
import { selectTarget, yieldsToHostMap } from "./target-parameters.js";

export interface ChangedTarget {
  readonly device: ResourceId;
  /** The parameter that now selects the machine. */
  readonly name: string;
}

/** Returns the node's devices whose changed target no fencing has proved yet. */
export function unprovenTargets(
  configuration: Configuration,
  status: ClusterStatus,
  node: NodeName,
): readonly ChangedTarget[] {
  if (lastFencingByOwnDevice(configuration, status, node)?.followsMetadata) return [];
  const own = enabledDevicesOf(configuration, node);
  return fenceDevices(configuration, status).flatMap((device) => {
    const selection = selectTarget(device, node);
    const hasChanged =
      selection.kind === "fixed" && selection.value !== node && yieldsToHostMap(device, selection.name);
    return hasChanged && own.includes(device.id) ? { device: device.id, name: selection.name } : [];
  });
}

/** Returns the latest fencing of the node that still shows that its devices work. */
export function lastPassedTest(
  configuration: Configuration,
  status: ClusterStatus,
  node: NodeName,
): FencingRecord | undefined {
  return unprovenTargets(configuration, status, node).length > 0
    ? undefined
    : lastFencingByOwnDevice(configuration, status, node);
}

function lastFencingByOwnDevice(
  configuration: Configuration,
  { fencing }: ClusterStatus,
  node: NodeName,
): FencingRecord | undefined {
  const own = enabledDevicesOf(configuration, node);
  return lastConfirmedFencing(
    fencing.filter(({ device }) => own.includes(device)),
    node,
  );
}
