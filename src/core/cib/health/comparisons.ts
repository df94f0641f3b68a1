/** How a standby compares with the holder of a service. The DC stores this. See docs/internals/service-health.md. */

import type { Name, NodeName, ResourceId } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { AddressFamily, Subject } from "../../model/subject.js";

/** The aspects that are compared. A cause can explain those after it. */
export const ASPECTS = ["network", "listeners", "firewall", "route", "backends", "sites", "certificates"] as const;
export type Aspect = (typeof ASPECTS)[number];

/** `experience`: a port was unreachable while the node held the address, and reachable on the next holder. */
export const DIFFERENCE_KINDS = [...ASPECTS, "experience"] as const;

/** Something that clients would lose on a node. */
export interface Lack {
  readonly subject: Subject;
  /** Why, as a phrase about that node, such as `blocked by its firewall`. It is only displayed. */
  readonly reason: PublicText;
}

/** Something that the holder serves, and that this node would not. */
export interface Difference extends Lack {
  readonly kind: (typeof DIFFERENCE_KINDS)[number];
  /** The primitive of the address. */
  readonly resource: ResourceId;
  /** When it was first seen, in milliseconds since 1970. */
  readonly since: number;
  /** It has lasted so long that no tool is still updating the nodes. Only then is it a warning. */
  readonly isConfirmed: boolean;
}

/** An aspect that applies to the service, but could not be compared, or only in part. That is no alarm. */
export interface UntestedAspect {
  readonly aspect: Aspect;
  /** A clause, such as `lb2 has no address of its own on that interface`. */
  readonly reason: PublicText;
}

export interface Comparison {
  /** The node with which this one was compared. It is the node itself if `compared` and `untested` are both empty. */
  readonly holder: NodeName;
  readonly compared: readonly Aspect[];
  readonly untested: readonly UntestedAspect[];
  /** In the order of `DIFFERENCE_KINDS`. */
  readonly differences: readonly Difference[];
  /** The differences concern every port of the service. */
  readonly servesNobody: boolean;
  /**
   * Why ARP may not move the address to this node, as a clause such as `the firmware names the cloud Hetzner`. Absent
   * once two holders have passed the address probe.
   */
  readonly arpDoubt?: PublicText;
  /** When the node last held the service and passed the address probe, in milliseconds since 1970. */
  readonly servedAt?: number;
  /**
   * The node holds the service. The differences are the confirmed ones that it had as a standby and that nothing has
   * disproved, and the default routes that it has lost since.
   */
  readonly isInherited?: boolean;
  /** Only on a holder that no client reaches: the standbys that would serve, for which the address should leave. */
  readonly leavesFor?: readonly NodeName[];
}

/**
 * By the id of the service. There is normally no entry for the holder. There is none for a node that may not run the service, and until the
 * node has been compared.
 */
export type Comparisons = Readonly<Record<ResourceId, Comparison>>;

/**
 * - `no-listener`: nothing listened on the port.
 * - `blocked`: the node's own address was blocked too, by a firewall or because the node was cut off.
 * - `hidden`: the node passed both tests while the port failed, so only a move can show a repair.
 */
export const OUTAGE_CAUSES = ["no-listener", "blocked", "hidden"] as const;

/** A port of a virtual address that failed the address probe while a node held it. */
export interface OutagePort {
  readonly address: Name;
  readonly port: number;
  /** Absent until the holder's tests have shown one. */
  readonly cause?: (typeof OUTAGE_CAUSES)[number];
  /** Since when the holder has passed its tests although the port fails, in milliseconds since 1970. */
  readonly unexplainedSince?: number;
}

/** The results of the address probe while one node held one service. Times are in milliseconds since 1970. */
export interface HolderRecord {
  readonly service: ResourceId;
  /** The first address of the service. The record says nothing about another. */
  readonly address: Name;
  readonly node: NodeName;
  /** When the probe last passed there, or while `isServing`, when it first did. */
  readonly servedAt?: number;
  readonly isServing?: boolean;
  /** The DC has asked the address to leave this node, and no probe has passed since. */
  readonly wasLeft?: boolean;
  /** An administrator has moved the service to this node, and no probe has passed there since. */
  readonly isRequested?: boolean;
  /** The families in which the node has had a default route while it held the service, since the last cleanup. */
  readonly routedFamilies?: readonly AddressFamily[];
  /** `isWhole`: these were all ports. `isBlamed`: they have since answered on another holder. */
  readonly outage?: {
    readonly ports: readonly { readonly address: Name; readonly port: number }[];
    /** An entry counts only while its port is in `ports`. Absent in the records of earlier releases. */
    readonly causes?: readonly OutagePort[];
    readonly since: number;
    readonly isWhole: boolean;
    readonly isBlamed: boolean;
  };
}
