/**
 * The messages between a node and the witness. Each request gets exactly one answer.
 *
 * Every node sends several requests per token. Most only show that the node is alive; the DC's also ask for votes for
 * its view. An answer can say when to retry, so the witness needs no timers and sends no unsolicited messages.
 */
import type { RemovalRecord } from "../../cib/membership/credentials.js";
import type { TieBreaker, WitnessOptions } from "../../cib/membership/membership-config.js";
import type { RevisionVersion } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { View } from "../membership/view.js";

export interface WitnessRequest {
  /** The daemon's request sequence number, which the answer repeats. */
  readonly number: number;
  readonly incarnation: number;
  readonly tokenMs: Millis;
  /** The requested lease duration. The node counts it from when it sent this request. */
  readonly leaseMs: Millis;
  readonly algorithm: WitnessOptions["algorithm"];
  readonly tieBreaker: TieBreaker;
  /** All nodes of the cluster, with their ids. */
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  /** The nodes that were added and have no vote until they join. */
  readonly nonVoters?: readonly NodeName[];
  /** The nodes that were removed, and are not listed again. Absent if there are none. */
  readonly removals?: readonly RemovalRecord[];
  /** The installed view that the sender is the DC of. Absent if the sender only reports that it is alive. */
  readonly view?: View;
  /**
   * The sender's newest revision. With `reconfiguring`, the witness persists it and permanently refuses votes to nodes
   * that have only an older one.
   */
  readonly revision: RevisionVersion;
  readonly reconfiguring: boolean;
  /** The sender's lease for `view` was still valid when it sent this request. */
  readonly holdsLease: boolean;
  /** The sender's claim to leased addresses (lease/timing.ts), or 0. */
  readonly claimMs: Millis;
  /** Absent if the cluster has no service with an address. */
  readonly fitness?: Fitness;
}

/** How well a node can serve clients, by its own account (node/fitness). It decides between partitions of equal size. */
export interface Fitness {
  /** 0 if the node can provide every service. Grows with each one that it cannot. */
  readonly penalty: number;
  /** The number of services whose address the node holds. */
  readonly activeServices: number;
  /** The penalty is stable, and it would do no harm to move the votes from or to this node during a split. */
  readonly allowsTransfer: boolean;
}

export interface RemainingClaim {
  readonly node: NodeName;
  readonly leftMs: Millis;
}

export interface WitnessResponse {
  readonly number: number;
  /**
   * - `granted`: the view has the votes until `leaseMs` after the request was sent
   * - `wait`: a decision is expected soon
   * - `refused`: another view has the votes, or this view is not eligible
   * - `noted`: the request did not ask for votes
   */
  readonly verdict: "granted" | "wait" | "refused" | "noted";
  readonly leaseMs: Millis;
  /** The witness's `longest_lease`. Absent with etcd, which has no such limit. */
  readonly longestLeaseMs?: Millis;
  /** The suggested delay before the next request; 0 for the regular interval. */
  readonly retryMs: Millis;
  /** Why the votes were not granted, for logs and status. */
  readonly reason: string;
  /** With `wait`: the view gets the votes only after it has been formed again with a higher epoch than this. */
  readonly holderEpoch?: number;
  /** The nodes outside the request's view that are in contact with the witness. Absent if there are none. */
  readonly otherNodes?: readonly NodeName[];
  /** The witness's votes count towards the request's claim. */
  readonly claimAcknowledged?: boolean;
  /** With `granted`: the running claims of nodes outside the view, which the DC must wait for. */
  readonly otherClaims?: readonly RemainingClaim[];
}

export const DEFAULT_LONGEST_LEASE_MS: Millis = 10_000;
