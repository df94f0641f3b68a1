/** State of the join, in which the DC of a new view brings all members to the same revision and status. */

import type { ClusterStatus } from "../../cib/status.js";
import type { View } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import type { MemberReport } from "../../protocol/peer-messages.js";

export interface JoinDcSlice {
  readonly view: View;
  readonly phase: "gathering" | "syncing" | "ready";
  /** Monotonic time at which the view was installed. */
  readonly installedAt: number;
  /** The join reports as received. They are never updated. */
  readonly reports: Readonly<Record<NodeName, MemberReport>>;
  /** By member name. For each earlier view, the DC fetches the most up-to-date replica of that view's status. */
  readonly statusReplicas: Readonly<Record<NodeName, ClusterStatus>>;
  /** True once the DC has requested the revision and the status replicas that it lacks. */
  readonly fetchesSent: boolean;
}

export function initialJoinDcState(view: View, now: Now): JoinDcSlice {
  return { view, phase: "gathering", installedAt: now.mono, reports: {}, statusReplicas: {}, fetchesSent: false };
}
