/** Derives the scheduler's input from the cluster state that a client has fetched. */

import { nodeIdsByName } from "../cib/membership-config.js";
import type { ClusterState } from "../protocol/client-api.js";
import { leasesSeen, type TableFacts } from "../scheduler/table-input.js";

/** The result does not contain the values of secrets. `now` is wall-clock time. */
export function extractSchedulerInput({ revision, status, layout, quorate }: ClusterState, now: number): TableFacts {
  const { configuration } = revision;
  return { configuration, status, nodeIds: nodeIdsByName(layout), quorate, ...leasesSeen(status, layout), now };
}
