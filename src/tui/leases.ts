/** Countdowns for leased addresses (core/cluster/lease) that a lost node may still hold, with the node that will take over. */

import type { LeaseStatus } from "../core/cib/status.js";
import { inputWithoutSecrets } from "../core/client/scheduler-input.js";
import { sortedNames } from "../core/model/names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { instanceViews } from "../core/resources/scheduler/current.js";
import { type Placement, schedule } from "../core/resources/scheduler/schedule.js";
import { isUnreachable } from "../status/cluster/membership.js";
import type { StatusModel } from "../status/model.js";

/** The placement of each instance after the outstanding leases have expired. */
export type TakeoverPlacements = Readonly<Record<string, Placement>>;

/**
 * Returns the leases whose expiry the DC awaits. Without quorum it awaits none: the other partition may be renewing
 * them.
 */
export function awaitedLeases({ status: { leases }, quorate }: ClusterState): LeaseStatus | undefined {
  return quorate && leases?.expired === false ? leases : undefined;
}

/** Runs the scheduler as if the leases had expired. Returns no placements if no lease is awaited. */
export function predictTakeovers(state: ClusterState): TakeoverPlacements {
  const leases = awaitedLeases(state);
  if (!leases) return {};
  return schedule({ ...inputWithoutSecrets(state, leases.until), leases: "over" }).placements;
}

export function leaseTexts({ state, view, now }: StatusModel, takeovers: TakeoverPlacements): string[] {
  const leases = awaitedLeases(state);
  if (!leases) return [];
  const lostNodes = view.nodes.filter(isUnreachable).map(({ name }) => name);
  const leasedIds = new Set(
    view.observation.instances.flatMap((instance) =>
      instance.resource.requires === "lease" ? instance.historyId : [],
    ),
  );
  const awaitingExpiry = view.resources
    .flatMap(instanceViews)
    .filter(({ historyId, on }) => leasedIds.has(historyId) && on.every(({ node }) => lostNodes.includes(node)));
  const secondsLeft = (Math.max(0, leases.until - now) / 1000).toFixed(1);
  return awaitingExpiry.map(({ id, on }) => {
    const holders = on.length > 0 ? sortedNames(on.map(({ node }) => node)) : lostNodes;
    const successor = takeovers[id]?.node;
    const takeover = successor === undefined ? "but no node can take over" : `then ${successor} takes over`;
    return `${id}: lease expires on ${holders.join(" or ")} in ${secondsLeft} s, ${takeover}`;
  });
}
