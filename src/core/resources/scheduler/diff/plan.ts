/**
 * The plan: the steps that take each instance from its observed state to its placement, and the nodes to fence.
 * Nodes and instances are array indexes.
 */

import type { Millis } from "../../../model/duration.js";
import type { PublicText } from "../../../model/public-text.js";
import type { Source } from "../compile/source.js";
import type { Retry } from "./retry-backoff.js";

export interface Plan {
  /** Life cycle steps, blocked ones included, by instance index. Each list is in life cycle order. */
  readonly steps: readonly (readonly LifeCycleStep[])[];
  readonly dependencies: readonly Dependency[];
  /** The clone instance number of each instance that has one, by instance index. */
  readonly numbers: readonly (number | undefined)[];
  readonly probes: readonly Probe[];
  readonly monitors: readonly MonitorChange[];
  readonly fencing: readonly Fencing[];
  /** The next retries of resources that can run nowhere. Those that are due are part of the transition. */
  readonly retries: readonly Retry[];
}

export type StepOperation = "demote" | "migrate_to" | "migrate_from" | "stop" | "start" | "reload" | "promote";

/** One life cycle operation of an instance on a node. */
export interface LifeCycleStep {
  readonly instance: number;
  readonly node: number;
  readonly operation: StepOperation;
  readonly cause: StepCause;
  /** A stop or demote that no agent executes, because the node is fenced or its leases have expired. */
  readonly implied?: true;
  /** The step is needed but cannot run in this transition, so it is not in the graph. */
  readonly blocked?: Blocker;
}

/** Why a step is needed. */
export type StepCause =
  /** The solution differs from the observed node or role. */
  | { readonly kind: "placement" }
  /** Recovery from a failed operation on `node`; the observation has the details. */
  | { readonly kind: "failure"; readonly node: number }
  | { readonly kind: "multiple-active" }
  | { readonly kind: "parameters-changed" }
  /** The address was lost during maintenance. The resources that depend on it keep running. */
  | { readonly kind: "lost-address" }
  /** An operator asked for a restart. */
  | { readonly kind: "requested" }
  /** An earlier transition began a live migration and did not finish it. */
  | { readonly kind: "unfinished-migration" }
  /** A live migration has succeeded, and only the stop on its source remains. */
  | { readonly kind: "migration-cleanup" }
  /** The node must be unfenced again, and the instance requires unfencing. */
  | { readonly kind: "unfencing"; readonly node: number }
  /** The mandatory order `model.orders[order]` ties the step to a step of another instance. */
  | { readonly kind: "order"; readonly order: number; readonly instance: number };

/** Why a step cannot run. A step that follows a blocked step of the same instance has the same blocker. */
export type Blocker =
  /** The instance may be active on `node`, which is unclean and is not fenced in this transition. */
  | { readonly kind: "unfenced"; readonly node: number }
  /** The instance may be active on `node`, which cannot execute operations at the moment. */
  | { readonly kind: "unreachable"; readonly node: number }
  /** `node` may still hold the address until its lease expires. */
  | { readonly kind: "lease"; readonly node: number }
  /** The instance may keep running, but may not be started or promoted, for example without quorum. */
  | { readonly kind: "policy"; readonly source: Source }
  /** An anti-colocation, a limit or a capacity needs `instance` to make room, and it cannot. */
  | { readonly kind: "occupied"; readonly instance: number }
  /** The mandatory order `model.orders[order]` waits for an action of `instance` that will not happen. */
  | { readonly kind: "order"; readonly order: number; readonly instance?: number }
  /** A mandatory colocation ties it to `instance`, which does not reach its placement. */
  | { readonly kind: "colocation"; readonly instance: number }
  /** The mandatory orders with these indexes form a cycle. */
  | { readonly kind: "cycle"; readonly orders: readonly number[] };

/** The `later` steps depend on the `earlier` ones. */
export interface Dependency {
  readonly earlier: readonly LifeCycleStep[];
  readonly later: readonly LifeCycleStep[];
  /**
   * Whether the later steps wait for the earlier ones. `mandatory` dependencies between unblocked steps have no cycle.
   * A `preferred` ordering is dropped if it would close one.
   */
  readonly ordering: "mandatory" | "preferred" | "none";
  /** How many earlier steps may be blocked before the later ones are. If negative, they are blocked anyway. */
  readonly tolerance: number;
  readonly origin:
    | { readonly kind: "life-cycle" }
    | { readonly kind: "colocation" | "occupied" }
    | Extract<Blocker, { kind: "order" }>;
}

/** A one-time monitor that finds out whether the instance is active on the node. */
export interface Probe {
  readonly instance: number;
  readonly node: number;
}

/** A recurring operation to start or cancel. */
export interface MonitorChange {
  readonly change: "start" | "cancel";
  readonly instance: number;
  readonly node: number;
  readonly operation: string;
  readonly interval: Millis;
}

export interface Fencing {
  readonly node: number;
  /** `on` is unfencing. */
  readonly action: "reboot" | "off" | "on";
  readonly reason: PublicText;
  /** `priority-fencing-delay`, if it applies to this node. */
  readonly delayMs?: Millis;
}
