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

import type { Values } from "../cib/configuration.js";
import type { FailingAccess, ProviderAccess, Sighting } from "../cib/health/provider-reports.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName } from "../model/names.js";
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
  /** The node's recent tenures that ended while the provider was overdue. They are forgotten at `until`. */
  readonly abandoned?: { readonly count: number; readonly until: number } | undefined;
  /** When the node has taken the address back, oldest first. */
  readonly repairs: readonly number[];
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
  /** The node's calls have long failed while those of another node worked. */
  readonly isCutOff: boolean;
}

/** The holder's calls of `owner`. See readings.ts. */
export interface Readings {
  readonly dueAt: number;
  /** The result of the latest one since the last `assign`. */
  readonly last: "none" | "answered" | "failed";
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
  readonly isAccepted: boolean;
  /** A call began just after the provider had answered. It has probably arrived, whatever its result. */
  readonly hasArrived: boolean;
}

/** The last values of the facts whose change is an event, and since when they hold. */
export interface Surroundings {
  readonly probe: Facts["probe"];
  readonly company: Facts["company"];
  readonly companySince: number;
  /**
   * In this split, the node has taken the address, or has kept it for a while. A switch to the peer may then be a late
   * call or a mistake, and not a takeover.
   */
  readonly isUndisputed: boolean;
  /** Since when this node's calls have failed while those of another node work. */
  readonly outdoneSince?: number | undefined;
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
  /** The access of another member to the provider works. */
  readonly worksElsewhere: boolean;
  /** The time between two tests of a standby. */
  readonly testIntervalMs: Millis;
  /** The parameter `switch_time`. */
  readonly switchMs: Millis;
}
