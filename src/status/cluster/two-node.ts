/** Status and health warnings for clusters of two nodes. */

import { isAvailabilityMode } from "../../core/fencing/availability-mode.js";
import { getOwn } from "../../core/model/records.js";
import { evaluateQuorum, maxWitnessVotes } from "../../core/quorum/quorum.js";
import type { StatusModel } from "../model.js";

const ADD_WITNESS = "add a witness: crm cluster init qdevice --qnetd-hostname HOST";

export function usesAvailabilityMode({ state }: StatusModel): boolean {
  return isAvailabilityMode(state.revision.configuration, state.membership);
}

/** Returns whether the local partition may run resources. If not, its status says nothing about the nodes that do. */
export function mayRunResources(model: StatusModel): boolean {
  return (
    model.state.quorate || usesAvailabilityMode(model) || model.view.settings.options["no-quorum-policy"] === "ignore"
  );
}

export function twoNodeWarnings(model: StatusModel): string[] {
  return usesAvailabilityMode(model) ? availabilityWarnings(model) : quorumWarnings(model);
}

/**
 * Returns a note on the risk of availability mode, if that is in use. It is not a warning, because the administrator
 * has chosen the mode.
 */
export function twoNodeNotes(model: StatusModel): string[] {
  const note = `Availability mode: both nodes may hold an address during a network split; to rule that out, ${ADD_WITNESS}`;
  return usesAvailabilityMode(model) ? [note] : [];
}

/**
 * Returns a warning if a pair would lose quorum with one of its nodes. Two nodes without a third vote cannot fail over,
 * although nothing looks wrong while both are up.
 */
function quorumWarnings({ state: { membership: config, status }, view }: StatusModel): string[] {
  // A CIB file does not have the quorum options.
  if (status.imported) return [];
  const nodes = Object.keys(config.nodes);
  if (nodes.length !== 2 || view.settings.options["no-quorum-policy"] === "ignore") return [];
  const witnessVotes = maxWitnessVotes(config);
  const essential = nodes.filter((lost) => {
    const members = nodes.filter((node) => node !== lost);
    return !evaluateQuorum({ members, config, allSeen: true, witnessVotes }).quorate;
  });
  return essential.length === 0 ? [] : [`quorum is lost if ${essential.join(" or ")} fails; ${ADD_WITNESS}`];
}

function availabilityWarnings(model: StatusModel): string[] {
  const members = Object.entries(model.state.status.nodes).filter(([, { state }]) => state === "member");
  return members.flatMap(([node, { conditions }]) =>
    model.view.settings.primitives.flatMap(({ id }) => [
      ...(getOwn(conditions?.addresses, id)?.gateway === "unreachable"
        ? [`${node} cannot ping the gateway of ${id}`]
        : []),
      ...(getOwn(conditions?.addresses, id)?.use === "in-use" ? [`${node} sees another host answer for ${id}`] : []),
    ]),
  );
}
