/** State of the join, in which the DC of a new view brings all members to the same revision and status. */

import type { Revision, RevisionVersion } from "../../cib/revisions/revision.js";
import type { MergeSides } from "../../cib/revisions/revision-merge.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import type { NodeState as Availability } from "../availability/state.js";
import type { DcSlice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Tickets } from "../tickets/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Tickets & Availability & DcSlice<"join", JoinDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface JoinDcSlice {
  /** By member name. For each earlier view, the DC fetches the most up-to-date replica of that view's status. */
  readonly statusReplicas: Readonly<Record<NodeName, ClusterStatus>>;
  /** True once the DC has requested the revision and the status replicas that it lacks. */
  readonly fetchesSent: boolean;
  /** Present if the members' revisions must be merged (merge.ts). */
  readonly merge?:
    | { readonly kind: "fetching"; readonly plan: MergePlan; readonly fetched: readonly Revision[] }
    | RunningMerge
    | { readonly kind: "writing"; readonly version: RevisionVersion };
}

export interface RunningMerge {
  readonly kind: "merging";
  readonly plan: MergePlan;
  readonly sides: MergeSides;
  readonly correlationId: number;
}

export interface MergePlan {
  readonly newer: Head;
  readonly older: Head;
  /** The newest common ancestor, if a node has it. If both sides went on from it, their first revisions follow. */
  readonly fork: readonly Head[];
}

/** A revision, and a member that has it. */
export interface Head {
  readonly node: NodeName;
  readonly version: RevisionVersion;
}

export const INITIAL_JOIN_DC_STATE: JoinDcSlice = { statusReplicas: {}, fetchesSent: false };
