/** One node's knowledge of an address that a provider moves. All times are monotonic. */

import type { Values } from "../cib/configuration.js";
import type { FailingAccess, ProviderAccess, Sighting } from "../cib/health/provider-reports.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName } from "../model/names.js";
import type { DriverOperation } from "./driver.js";

export interface Reconciler {
  readonly createdAt: number;
  /** The optional operations that the driver has declined. */
  readonly lacks: readonly DriverOperation[];
  /** There is never more than one. */
  readonly call?: { readonly operation: DriverOperation; readonly since: number } | undefined;
  /** The result of the latest calls of `ready` and `owner`. */
  readonly access?: ProviderAccess | undefined;
  /** The number of those calls that have failed in a row. */
  readonly failures: number;
  /** A failing `assign`. Reading may work although writing does not, so only another `assign` or time ends it. */
  readonly denial?: { readonly access: FailingAccess; readonly until: number } | undefined;
  readonly server?: Name | undefined;
  readonly sighting?: Sighting | undefined;
  /** The node has asked who has the address, whatever the result. */
  readonly hasLooked: boolean;
  /** When the access is next tested, and when a call last ended. */
  readonly testAt: number;
  readonly testedAt: number;
  /** Since when an administrator has been waiting for a fresh test. */
  readonly requestedAt?: number | undefined;
  /** When the node has recently granted such requests, oldest first. */
  readonly requests: readonly number[];
  /** Present while the node has the address. */
  readonly tenure?: Tenure | undefined;
  /** The node's recent tenures that ended while the provider was overdue. They are forgotten at `until`. */
  readonly abandoned?: { readonly count: number; readonly until: number } | undefined;
  /** When the node has taken the address back, oldest first. */
  readonly repairs: readonly number[];
}

/** The time for which a node has the address without interruption. */
export interface Tenure {
  /** Absent while the provider is believed to deliver the address here. */
  readonly waitingSince: number | undefined;
  /** The provider has named this node during this tenure, or the address probe has passed. */
  readonly isConfirmed: boolean;
  /** The result of the latest `owner` since the last `assign`. */
  readonly reading: "none" | "answered" | "failed";
  /** When the intervals between two readings last began to grow. */
  readonly watchedSince: number;
  readonly readAt: number;
  /** No `assign` begins earlier. */
  readonly assignAt: number;
  /** The calls of `assign` since the provider last delivered the address here, and the failures among them in a row. */
  readonly attempts: number;
  readonly assignFailures: number;
  /** When the first of those calls began. */
  readonly askingSince?: number | undefined;
  readonly acceptedAt?: number | undefined;
  /** When an `assign` last began just after the provider had answered. It has probably arrived, whatever its result. */
  readonly reachedAt?: number | undefined;
  /** See `Reading.assignable`. */
  readonly assignable: readonly Name[];
  /** The administrator lets the node take the address from a server outside the cluster. */
  readonly mayTake: boolean;
  /** Since when this node's calls have failed while those of another node work. */
  readonly outdoneSince?: number | undefined;
  readonly isCutOff: boolean;
  /** The last values of the facts whose change is an event. */
  readonly probe: Facts["probe"];
  readonly company: Facts["company"];
  readonly companySince: number;
  /**
   * In this split, the node has taken the address, or has kept it for a while. A switch to the peer may then be a late
   * call or a mistake, and not a takeover.
   */
  readonly isUndisputed: boolean;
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
