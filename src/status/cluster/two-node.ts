/** The mode and the votes of a cluster of two nodes. */

import { evaluateQuorum, maxWitnessVotes } from "../../core/cluster/quorum/quorum.js";
import { isAvailabilityMode } from "../../core/resources/fencing/availability-mode.js";
import type { StatusModel } from "../model.js";

export const ADD_WITNESS = "add a witness: crm cluster init qdevice --qnetd-hostname HOST";

export function usesAvailabilityMode({ state }: StatusModel): boolean {
  return isAvailabilityMode(state.revision.configuration, state.membership);
}

/** Returns whether the local partition may run resources. If not, its status says nothing about the nodes that do. */
export function mayRunResources(model: StatusModel): boolean {
  return (
    model.state.quorate || usesAvailabilityMode(model) || model.view.settings.options["no-quorum-policy"] === "ignore"
  );
}

/**
 * Returns the nodes of a pair without which it would lose quorum. Two nodes without a third vote cannot fail over,
 * although nothing looks wrong while both are up.
 */
export function indispensableNodes({ state: { membership: config, status }, view }: StatusModel): string[] {
  // A CIB file does not have the quorum options.
  if (status.imported) return [];
  const nodes = Object.keys(config.nodes);
  if (nodes.length !== 2 || view.settings.options["no-quorum-policy"] === "ignore") return [];
  const witnessVotes = maxWitnessVotes(config);
  return nodes.filter((lost) => {
    const members = nodes.filter((node) => node !== lost);
    return !evaluateQuorum({ members, config, allSeen: true, witnessVotes }).quorate;
  });
}
