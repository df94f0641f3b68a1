/** State of the join, in which the DC of a new view brings all members to the same revision and status. */

import type { ClusterStatus } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";

export interface JoinDcSlice {
  /** By member name. For each earlier view, the DC fetches the most up-to-date replica of that view's status. */
  readonly statusReplicas: Readonly<Record<NodeName, ClusterStatus>>;
  /** True once the DC has requested the revision and the status replicas that it lacks. */
  readonly fetchesSent: boolean;
}

export const INITIAL_JOIN_DC_STATE: JoinDcSlice = { statusReplicas: {}, fetchesSent: false };
