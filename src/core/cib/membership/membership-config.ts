/**
 * The membership configuration: the cluster's nodes, their addresses and votes, and the quorum options (votequorum(5)).
 *
 * The initial one comes from quorate.yaml. The first revision stores it, and from then on every node uses the one in the
 * newest revision.
 */

import type { Millis } from "../../model/duration.js";
import { compareNames, type Name, type NodeName, sortedKeys, sortedNames } from "../../model/names.js";

export interface MembershipConfig {
  readonly nodes: Readonly<Record<NodeName, MembershipNode>>;
  /** The options as the administrator set them. */
  readonly quorum: QuorumOptions;
  /** The DC's automatic adjustments. If absent, all nodes vote and the first listed tie-breaker applies. */
  readonly adjustments?: QuorumAdjustments;
  readonly etcd?: EtcdOptions;
  /** The tickets that are granted automatically through etcd, by name. Absent if there are none. */
  readonly tickets?: Readonly<Record<string, TicketOptions>>;
}

/** The etcd that serves as the quorum device or arbitrates tickets. The files are paths on every node. */
export interface EtcdOptions {
  /** Client URLs, such as `https://etcd1:2379`. */
  readonly endpoints: readonly Name[];
  /** Prepended to every key. Ends with a slash. */
  readonly prefix: Name;
  /** If absent, the server's certificate is verified against the CAs that Node.js trusts. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  /** Tells this cluster from others of the same name. Generated when etcd is first configured. */
  readonly clusterId: Name;
  /** The registration of a former cluster that this cluster may overwrite (`EtcdStatus.otherOwner`). */
  readonly replacesOwner?: Name;
}

export const DEFAULT_ETCD_PREFIX = "/quorate/";

/** Quorum settings that a quorate DC adjusts automatically, through an ordinary membership change. */
export interface QuorumAdjustments {
  /**
   * The nodes whose votes count; all nodes if absent. A new node votes only once it has joined, so that adding it
   * cannot cost the cluster its quorum. last_man_standing removes nodes that have left.
   */
  readonly voters?: readonly NodeName[];
  /** The current tie-breaker if auto_tie_breaker has a node list. If absent, the first node of the list. */
  readonly tieBreaker?: NodeName;
  /** The nodes that were confirmed as off when quorum was forced, and have not rejoined. Absent if there are none. */
  readonly confirmedOff?: readonly NodeName[];
}

export function confirmedOffNodes({ adjustments }: MembershipConfig): readonly NodeName[] {
  return adjustments?.confirmedOff ?? [];
}

export interface TicketOptions {
  /** How long the site keeps the ticket without reaching etcd. */
  readonly leaseMs: Millis;
  /** The cluster that takes the ticket if no site has it. The ticket never moves back by itself. */
  readonly preferredSite?: Name;
}

export const DEFAULT_TICKET_LEASE_MS: Millis = 10_000;
/** etcd grants no lease shorter than about 2 seconds, and an election takes as long. */
export const MIN_TICKET_LEASE_MS: Millis = 3000;
export const MAX_TICKET_LEASE_MS: Millis = 3_600_000;

export interface MembershipNode {
  /** 1 to 2^31-1, unique. */
  readonly id: number;
  /** One address for each link, starting with link 0. All nodes have the same number of links, from 1 to 8. */
  readonly addresses: readonly Name[];
  /** 0 or more. The default is 1. */
  readonly votes: number;
}

export interface QuorumOptions {
  /** Default: the sum of all nodes' votes. */
  readonly expectedVotes?: number;
  /** In a two-node cluster, one node is quorate alone and fencing resolves a split. Implies wait_for_all. */
  readonly twoNode: boolean;
  /** The cluster first becomes quorate when all nodes are members at the same time. */
  readonly waitForAll: boolean;
  /** Disabled if absent. */
  readonly autoTieBreaker?: TieBreaker;
  readonly lastManStanding: boolean;
  readonly lastManStandingWindowMs: Millis;
  readonly witness?: WitnessOptions;
}

/** Selects the node whose partition stays quorate in an even split. From a list, the first voting node is used. */
export type TieBreaker =
  | { readonly kind: "lowest" }
  | { readonly kind: "highest" }
  | { readonly kind: "nodes"; readonly nodes: readonly NodeName[] };

/** An arbitrator outside the cluster that contributes votes: a `quorate-witness`, or etcd. */
export interface WitnessOptions {
  /** An IP address, or `ETCD_WITNESS` with port 0. */
  readonly address: Name;
  readonly port: number;
  /** `ffsplit`: one vote, for one of two halves. `lms`: enough votes for the last node (corosync-qdevice(8)). */
  readonly algorithm: "ffsplit" | "lms";
  /** Decides which of two equal partitions gets the vote. */
  readonly tieBreaker: TieBreaker;
}

/** The value of the option `witness` that makes the cluster's etcd its quorum device. */
export const ETCD_WITNESS = "etcd";

export function isEtcdWitness(witness: Pick<WitnessOptions, "address"> | undefined): boolean {
  return witness?.address === ETCD_WITNESS;
}

/**
 * Returns a string that identifies the witness, or undefined if there is none. It is equal for two configurations only
 * if one arbitrator serves both. Other endpoints may belong to another etcd.
 */
export function witnessIdentity({ quorum: { witness }, etcd }: MembershipConfig): string | undefined {
  if (!witness) return undefined;
  if (!etcd || !isEtcdWitness(witness)) return `${witness.address} ${witness.port}`;
  return [etcd.clusterId, etcd.prefix, ...sortedNames(etcd.endpoints)].join(" ");
}

export const DEFAULT_QUORUM: QuorumOptions = {
  twoNode: false,
  waitForAll: false,
  lastManStanding: false,
  lastManStandingWindowMs: 10_000,
};

/** Returns the number of links between any two nodes. */
export function linkCount(membership: MembershipConfig): number {
  const [first] = Object.values(membership.nodes);
  return first?.addresses.length ?? 1;
}

export function nodeIdsByName(membership: MembershipConfig): Readonly<Record<NodeName, number>> {
  return Object.fromEntries(sortedKeys(membership.nodes).map((name) => [name, membership.nodes[name]?.id ?? 0]));
}

/** Returns the node names, sorted by id. This order breaks ties and selects the coordinator. */
export function nodesById(membership: MembershipConfig): readonly NodeName[] {
  const id = (name: NodeName) => membership.nodes[name]?.id ?? 0;
  return sortedKeys(membership.nodes).sort((a, b) => id(a) - id(b) || compareNames(a, b));
}
