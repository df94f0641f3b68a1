/** This node's knowledge of its own ability to serve. */

import type { Configuration } from "../../cib/configuration.js";
import type { ConfiguredCheck } from "../../cib/health/checks.js";
import type { Fitness } from "../../cluster/witness/messages.js";
import type { ServiceCheck } from "../../health/probe/service.js";
import type { ResourceId } from "../../model/names.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Peers } from "../peers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Peers & Slice<"fitness", FitnessSlice>;
export type StepContext = Context<NodeState>;

export interface FitnessSlice {
  /** Present in a pair, and in a cluster with a witness. */
  readonly catalog: ServiceCatalog | undefined;
  /** The checks and resources that fail here. In a partition, one that has been stopped keeps its last state. */
  readonly faulty: readonly ResourceId[];
  /** The addresses that constraints keep off this node, and the inputs from which they were computed. */
  readonly bans: { readonly addresses: readonly ResourceId[]; readonly inputs: readonly unknown[] };
  /** The report for the witness. Undefined without a witness, or without an address. */
  readonly report: Fitness | undefined;
  /** The inputs from which `report` was computed. */
  readonly inputs: readonly unknown[];
  /** Monotonic time at which the penalty will have been stable for long enough. Undefined once it has. */
  readonly settlesAt: number | undefined;
}

export interface ServiceCatalog {
  readonly configuration: Configuration;
  readonly services: readonly AddressService[];
  /** Quorum can pass to another partition without fencing a node, and without stopping anything that has state. */
  readonly allowsVoteTransfer: boolean;
}

/** A service (resources/scheduler/services.ts) that has an address. */
export interface AddressService {
  readonly parts: readonly ResourceId[];
  readonly addresses: readonly ResourceId[];
  readonly clonedParts: readonly ResourceId[];
  /** The `migration-threshold` of each part that is not an address, unless it is 0. */
  readonly thresholds: readonly { readonly id: ResourceId; readonly failures: number }[];
  /** All checks that it depends on. */
  readonly checks: readonly ConfiguredCheck[];
  /** The `checks` that fail open, and are not paused. */
  readonly failOpenChecks: readonly ServiceCheck[];
  readonly isManaged: boolean;
  /** A part cannot start until every lost node has been fenced. */
  readonly needsFencing: boolean;
}

export const INITIAL_FITNESS_STATE: FitnessSlice = {
  catalog: undefined,
  faulty: [],
  bans: { addresses: [], inputs: [] },
  report: undefined,
  inputs: [],
  settlesAt: undefined,
};
