/**
 * The details of a CIB file's status beyond Quorate's own status (status.ts). The XML reader converts the rest.
 * A daemon never has these details, so they are neither replicated nor saved.
 */
import type { NodeName } from "../model/names.js";
import type { Values } from "./configuration.js";

export interface ImportedCluster {
  /** In document order, without Pacemaker Remote nodes. Heartbeat clusters used UUIDs as ids. */
  readonly nodes: readonly { readonly name: NodeName; readonly id: string }[];
  readonly haveWatchdog: boolean;
  /** Whether the CIB comes from a Quorate cluster with `two_node`, on which availability mode depends. */
  readonly twoNode?: true;
  /** Whether this partition has had quorum (`no-quorum-panic`). A CIB does not record that for each node. */
  readonly hadQuorum: boolean;
}

/** Pacemaker Explained, "Node State". */
export interface ImportedNode {
  /** The attributes of `<node_state>`, for printing. A simulated change of state keeps only `utilization`. */
  readonly xml?: Values;
  /** A remote or guest node, which the scheduler refuses. */
  readonly remote?: boolean;
  /** Whether the node has completed its join. Without fencing, nothing else decides whether it is online. */
  readonly joined?: boolean;
  readonly partial?: PartialMembership;
  /** Transient capacities, which override the configured ones. */
  readonly utilization: Values;
}

/** Pacemaker's membership and its daemon are separate, so a node can be in one but not in the other. */
export type PartialMembership =
  /** `waitingSince` is when the node entered the membership without its daemon, in milliseconds since 1970. */
  | { readonly kind: "joining"; readonly waitingSince?: number }
  | { readonly kind: "daemon-lost" }
  | { readonly kind: "rejected"; readonly inMembership: boolean };

/** Pacemaker Explained, "Action History". */
export interface ImportedOperation {
  /** The attributes of `<lrm_rsc_op>`, for printing. */
  readonly xml: Values;
  /** See `ExecutionStatus`, which has more cases than `OperationOutcome`. */
  readonly status: number;
  /** The transition that requested the operation, and the DC that ran it. */
  readonly transitionId?: number;
  readonly transitionOwner?: string;
  /** The digest of the parameters other than the sensitive ones in `secureNames`. */
  readonly secureDigest?: string;
  readonly secureNames?: readonly string[];
}
