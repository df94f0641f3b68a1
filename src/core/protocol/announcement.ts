/**
 * The datagrams of nodes that disagree about the node list. Heartbeats and messages pass only between nodes that list each
 * other, whereas an announcement needs nothing but the cluster's name and key. See docs/internals/joining.md.
 */

import type { ClusterKey } from "../cib/membership/credentials.js";
import type { MembershipConfig } from "../cib/membership/membership-config.js";
import type { RevisionVersion } from "../cib/revisions/revision.js";
import type { NodeName } from "../model/names.js";

/**
 * Why one node does not accept another:
 * - `not-listed`: the other node was removed, or has not been added.
 * - `retired-key`: the other node is listed, but a rotation has replaced its key.
 * - `outdated-list`: the other node has a history that the rejecting node lacks, and in which both are listed.
 */
export const REJECTION_REASONS = ["not-listed", "retired-key", "outdated-list"] as const;

export type RejectionReason = (typeof REJECTION_REASONS)[number];

export interface Announcement {
  readonly from: NodeName;
  /** The newest revision of the sender. */
  readonly revision: RevisionVersion;
  readonly content:
    | { readonly kind: "node-list"; readonly membership: MembershipConfig }
    /** Replaces the node list of a sender that has a removal notice, so that no node adopts that list. */
    | { readonly kind: "removed" }
    /** The sender does not accept `node`. `removedAt` is the time in its `RemovalRecord`, if any. Never answered. */
    | {
        readonly kind: "rejection";
        readonly node: NodeName;
        readonly reason: RejectionReason;
        readonly removedAt?: number;
      };
}

/** The sender and the revision of the rejection from which a node has learned of its removal. */
export type RemovalNotice = Pick<Announcement, "from" | "revision">;

/** Where an announcement goes to or has come from. The port is the cluster's. */
export interface Endpoint {
  readonly node: NodeName;
  readonly link: number;
  readonly address: string;
}

export interface SealedAnnouncement {
  readonly announcement: Announcement;
  /** Present if the datagram is sealed with this former key of the cluster. Its holders are not trusted. */
  readonly retiredKey?: ClusterKey | undefined;
  /** The datagram was received under the second key that this node accepts during a rotation. */
  readonly isAlternateKey?: true;
}

/**
 * Returns whether `self`, which has no configuration and lists `nodes`, may adopt the node list of `sender`. An
 * unlisted sender may be a removed node. It is believed only if the list evidently dates from before `self` had any
 * peers.
 */
export function mayAdoptFrom({ nodes }: MembershipConfig, self: NodeName, sender: NodeName): boolean {
  return Object.hasOwn(nodes, sender) || !Object.hasOwn(nodes, self) || Object.keys(nodes).length === 1;
}

/** How long a node without a configuration listens for its cluster before it uses quorate.yaml. Covers an ARP retry. */
export const LISTEN_MS = 1500;
