/** Decides what the removal of fence devices takes with it, and what it costs the services. */
import type { Configuration } from "../cib/configuration.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { fenceDevices } from "../resources/fencing/device.js";
import { findTopologyLevels } from "../resources/fencing/topology.js";
import { currentView } from "../resources/scheduler/current.js";
import { nodeFencing } from "../resources/scheduler/protection.js";
import { isHelper } from "../resources/scheduler/services.js";

export interface LostFencing {
  /** The nodes that nothing can fence any more. */
  readonly nodes: readonly NodeName[];
  /** The primitives that are not recovered from a node that cannot be fenced. */
  readonly resources: readonly ResourceId[];
}

/** `now` is in milliseconds since 1970. */
export function lostFencing(before: ClusterState, after: ClusterState, now: number): LostFencing {
  const current = currentView(inputWithSecrets(before, now));
  const next = currentView(inputWithSecrets(after, now));
  const nodes = current.nodes
    .map(({ name }) => name)
    .filter((node) => nodeFencing(current, node).kind !== "nothing" && nodeFencing(next, node).kind === "nothing");
  const dependents = next.settings.primitives.filter(
    (each) => each.isExclusive && each.requires !== "lease" && each.availability !== "address" && !isHelper(each),
  );
  return { nodes, resources: nodes.length > 0 ? dependents.map(({ id }) => id) : [] };
}

/**
 * Returns a device that would be left to fence a node alone, although its level needed a second one. A level goes with
 * any of its devices, and a node without levels uses every device. One of two power supplies would then count as fencing.
 */
export function findLonePartner(
  before: Configuration,
  after: Configuration,
  nodes: readonly NodeName[],
): { readonly node: NodeName; readonly device: ResourceId } | undefined {
  const remaining = fenceDevices(after).map(({ id }) => id);
  return nodes
    .filter((node) => !findTopologyLevels(after, node))
    .flatMap((node) => {
      const devices = (findTopologyLevels(before, node) ?? []).flatMap((level) => level.devices);
      return devices.filter((device) => remaining.includes(device)).map((device) => ({ node, device }));
    })[0];
}
