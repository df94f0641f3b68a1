/** Derives the scheduler's input from the cluster state that a client has fetched. */

import { nodeIdsByName } from "../cib/membership-config.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterSnapshot, leaseInput } from "../scheduler/snapshot.js";

/** The result does not contain the values of secrets. `now` is in milliseconds since 1970. */
export function extractSchedulerInput(
  { revision, status, membership, quorate, recorded }: ClusterState,
  now: number,
): ClusterSnapshot {
  const { configuration } = revision;
  // A file does not say whether leases can be relied on.
  const details = recorded ? { recorded } : leaseInput(status, membership);
  return { configuration, status, nodeIds: nodeIdsByName(membership), quorate, ...details, now };
}
