/**
 * One node's knowledge of an address that a provider moves. All times are monotonic.
 *
 * A standby has no tenure. A tenure begins as `acquiring` or `assumed`, and can end in any phase:
 *
 *     acquiring ◀──▶ assumed ──▶ confirmed ◀──▶ repairing
 *         └──────────────────────────▲
 *
 * Without `owner`, `repairing` can also end in `assumed`.
 */

import type { Values } from "../../cib/configuration.js";
import type { Delivery, FailingAccess, ProviderAccess, Sighting } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import type { Name, NodeName } from "../../model/names.js";
import type { DriverOperation } from "./driver.js";

export interface Reconciler {
  readonly createdAt: number;
  /** The running call. There is never more than one. */
  readonly call?: DriverOperation | undefined;
  readonly access: Access;
  readonly sighting?: Sighting | undefined;
  /** The number of readings in a row that the node has not believed. See doubts.ts. */
  readonly doubts: number;
  /** Present while the node has the address. */
  readonly tenure?: Tenure | undefined;
  readonly abandoned?: Abandoned | undefined;
  /** The last turn that has run out on this node in the present outage, and when. See turns.ts. */
  readonly lostTurn?: { readonly number: number; readonly at: number } | undefined;
  /** When the node has taken the address back, oldest first. */
  readonly repairs: readonly number[];
}

/** The node's recent tenures that ended while the provider was overdue. See overdue.ts. */
interface Abandoned {
  readonly count: number;
  /** Until then, the node reports that the provider is overdue, so that no preference draws the address back. */
  readonly warnsUntil: number;
}

/** The node's knowledge of its driver, and of its access to the API. See access.ts. */
export interface Access {
  /** The optional operations that the driver has declined. */
  readonly lacks: readonly DriverOperation[];
  /** The result of the latest calls of `ready` and `owner`. */
  readonly result?: ProviderAccess | undefined;
  /** The number of those calls that have failed in a row. */
  readonly failures: number;
  /** A failing `assign`. Reading may work although writing does not, so only another `assign` or time ends it. */
  readonly denial?: { readonly access: FailingAccess; readonly until: number } | undefined;
  readonly server?: Name | undefined;
  /** The node has asked who has the address, whatever the result. */
  readonly hasLooked: boolean;
  /** When the access is next tested, and when a test last ended. */
  readonly testAt: number;
  readonly testedAt: number;
  /** Since when an administrator has been waiting for a fresh test. */
  readonly requestedAt?: number | undefined;
  /** When the node has recently granted such requests, oldest first. */
  readonly requests: readonly number[];
}

/** The time for which a node has the address without interruption. See tenure.ts. */
export interface Tenure {
  readonly phase: Phase;
  readonly readings: Readings;
  readonly assignments: Assignments;
  readonly surroundings: Surroundings;
  readonly turn: Turn;
}

/** The time that the holder gets to have the address delivered, before another node tries. See turns.ts. */
export interface Turn {
  /** The number of turns that have run out before this one, on any node. */
  readonly earlier: number;
  /** Present while the holder asks in vain, and another node could try. */
  readonly since?: number | undefined;
}

export type Phase =
  /** The provider is believed to deliver here, without evidence. */
  | { readonly kind: "assumed" }
  /** The provider has named this node, or the address probe has passed. */
  | { readonly kind: "confirmed"; readonly since: number }
  | Waiting;

/** The provider does not deliver here. `repairing` follows a confirmed delivery, and `acquiring` does not. */
export interface Waiting {
  readonly kind: "acquiring" | "repairing";
  readonly since: number;
}

/** The holder's calls of `owner`. See readings.ts. */
export interface Readings {
  readonly dueAt: number;
  /** The result of the latest one since the last `assign`. */
  readonly last: "none" | "answered" | "failed";
  /** When the provider last named an owner that the node believed. */
  readonly answeredAt?: number | undefined;
  /** When the intervals between two readings last began to grow. */
  readonly watchedSince: number;
  /** See `Reading.assignable`. */
  readonly assignable: readonly Name[];
}

/** The holder's calls of `assign`. See assignments.ts. */
export interface Assignments {
  /** None begins earlier. */
  readonly dueAt: number;
  /** The number that have failed in a row. */
  readonly failures: number;
  readonly acceptedAt?: number | undefined;
  /** The administrator lets the node take the address from a server outside the cluster. */
  readonly mayTake: boolean;
  readonly attempt?: Attempt | undefined;
}

/** The calls of `assign` whose effect the node has not seen. A new wait or a delivery ends the attempt. */
export interface Attempt {
  readonly since: number;
  readonly calls: number;
  /** When the latest call began, and whether it has failed only after a long time. */
  readonly calledAt: number;
  readonly hasHung: boolean;
  readonly isAccepted: boolean;
  /** A call began just after the provider had answered. It has probably arrived, whatever its result. */
  readonly hasArrived: boolean;
}

/** The last values of the facts whose change is an event. */
export interface Surroundings {
  readonly probe: Facts["probe"];
  readonly company: Facts["company"];
  readonly companySince: number;
  /**
   * In this split, the node has taken the address, or has kept it for a while. A switch to the peer may then be a late
   * call or a mistake, and not a takeover.
   */
  readonly isUndisputed: boolean;
}

export interface PlannedCall {
  readonly operation: DriverOperation;
  readonly at: number;
}

/** What the node knows without asking the provider. */
export interface Facts {
  readonly now: number;
  readonly self: NodeName;
  /** The nodes that the administrator allows to have the address. */
  readonly candidates: readonly NodeName[];
  /** The ids at the provider that are known, by node. */
  readonly servers: Values;
  /** The newest sighting that the cluster knows. */
  readonly sighting: Sighting | undefined;
  /**
   * - `none`: the node does not have the address, or its lease has ended.
   * - `starting`: an agent is adding it.
   * - `holder`: the node answers for it.
   * - `leaving`: the same, but as the source of a planned move.
   */
  readonly role: "none" | "starting" | "holder" | "leaving";
  /** A probe has found the address here, so an earlier daemon may have had it delivered. */
  readonly wasFound: boolean;
  /** The address is managed, and the lease runs. */
  readonly mayAssign: boolean;
  /** The other members that have the address, except the source of a move. Only an unprotected address can have any. */
  readonly rivals: readonly NodeName[];
  /**
   * - `source`: the source of a planned move still answers for the address.
   * - `split`: the other node of an unprotected pair is absent, and may have the address too.
   */
  readonly company: "none" | "source" | "split";
  /** The address probe. `silent`: the server listens, but no port answers. */
  readonly probe: "passing" | "silent" | "unknown";
  /** Clients may be served although the probe is silent, because only one node has seen the failure. */
  readonly isProbeDoubted: boolean;
  /** Another member may have the address, and its calls are not known to fail. */
  readonly hasAlternative: boolean;
  /** The number of the last turn that has run out on another member, for any address, or 0. */
  readonly lastTurn: number;
  /** Another member has recently given the address up while the provider was overdue. Its call may still take effect. */
  readonly isAbandonedElsewhere: boolean;
  /** The report of another member that has the address, unless it is the source of a move. */
  readonly rivalDelivery: Delivery | undefined;
  /** The time between two tests of a standby. */
  readonly testIntervalMs: Millis;
  /** The parameter `switch_time`. */
  readonly switchMs: Millis;
}
