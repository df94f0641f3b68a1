/** Derives the scheduler's input from the cluster state that a client has fetched. */

import { nodeIdsByName } from "../cib/membership/membership-config.js";
import type { ClusterState } from "../protocol/client-api.js";
import { leaseInput, type ScheduleInput } from "../scheduler/input.js";

/** The result does not contain the values of secrets. `now` is in milliseconds since 1970. */
export function extractSchedulerInput(
  { revision, status, membership, quorate }: ClusterState,
  now: number,
): ScheduleInput {
  const { configuration } = revision;
  return {
    configuration,
    status,
    nodeIds: nodeIdsByName(membership),
    quorate,
    ...leaseInput(status, membership, revision.previousMembership),
    now,
  };
}
