/**
 * The model: the configuration and the observed state, reduced to flat instances and a few kinds of relation.
 *
 * Nodes and instances are array indexes. `observation.instances`, `instances` and `problem.variables` are parallel.
 */

import type { OrderAction } from "../../../cib/configuration.js";
import type { ResourceId } from "../../../model/names.js";
import type { ScheduleInput } from "../input.js";
import type { Observation, ObservedInstance } from "../observe/observation.js";
import type { CloneSettings, Settings } from "../resolve/settings.js";
import type { Problem } from "../solve/problem.js";
import type { ChangedProxy } from "./changed-proxies.js";
import type { Source, Term } from "./source.js";

export type { Source, Term };

export interface Model {
  readonly input: ScheduleInput;
  readonly settings: Settings;
  /** Nodes that lost a ticket with `loss-policy=fence` are unclean here, in addition to what was observed. */
  readonly observation: Observation;
  readonly instances: readonly InstancePolicy[];
  readonly problem: Problem<Source>;
  readonly orders: readonly InstanceOrder[];
  readonly serializations: readonly Serialization[];
  readonly clones: readonly CloneScope[];
  readonly served: readonly ServedAddress[];
  readonly changedProxies: readonly ChangedProxy[];
  /** The earliest wall-clock time (ms) at which a score expires. */
  readonly recheckAt: number | undefined;
  /** Returns the instances of a primitive, group or clone. Empty for an unknown id. */
  instancesOf(resource: ResourceId): readonly number[];
  /**
   * Returns every score and ban of an instance on a node, whether or not the node is a candidate. With `promoted`, the
   * terms that apply to promotion follow those for running there. Computed on demand.
   */
  termsOf(instance: number, node: number, promoted: boolean): readonly Term[];
}

/** How the scheduler treats an instance. Its identity, settings and state are in the observation. */
export interface InstancePolicy {
  /** Why the instance is left as it is: it gets no start, stop, promote or demote. */
  readonly fixed: Source | undefined;
  /** An exception to `fixed`: the node on which a lost address is placed and started again (lost-addresses.ts). */
  readonly restoreOn?: number;
  /** An exception to `fixed`: the node that stops its copy of an instance on a node in maintenance (two-node.ts). */
  readonly duplicateOn?: number;
  /** Why the instance may keep running, but may not be started or promoted, not even as part of a restart. */
  readonly startBlocked: Source | undefined;
  /**
   * Why the instance is stopped on every node before it runs again. An instance that is active on several nodes and
   * has no such reason is stopped only where it is not placed (`multiple-active=stop_unexpected`).
   */
  readonly restart: "requested" | "parameters-changed" | "multiple-active" | undefined;
  /** The nodes on which `resource-discovery` forbids a probe. */
  readonly undiscovered: ReadonlySet<number>;
}

/** An address that is colocated with an anonymous clone (served-addresses.ts). */
export interface ServedAddress {
  readonly address: ObservedInstance;
  readonly clone: CloneSettings;
  /** The instances that the colocation names, one per node. For a cloned group, those of one member. */
  readonly servers: readonly ObservedInstance[];
  readonly mandatory: boolean;
}

export interface OrderSide {
  readonly instances: readonly number[];
  readonly action: OrderAction;
  /** Only actions and states on this node count. Set for interleaved clones and served addresses. */
  readonly node?: number;
}

/**
 * Every `then` action of a transition waits for every `first` action in it. The reverse of a symmetrical constraint is
 * a relation of its own.
 */
export interface InstanceOrder {
  readonly first: OrderSide;
  readonly then: OrderSide;
  /** `then` is blocked unless `needed` of the first instances are in, or reach, the state after their action. */
  readonly mandatory: boolean;
  /** 0 for a stop or demote: `then` is blocked only if a first instance needs that action and cannot perform it. */
  readonly needed: number;
  /** If `first` is started or promoted again, `then` undoes its action beforehand and repeats it afterwards. */
  readonly restarts: boolean;
  readonly source: Source;
}

/** The actions of different members never run at the same time (`kind=Serialize`). Each member lists its instances. */
export interface Serialization {
  readonly members: readonly (readonly number[])[];
}

/** The instances of one clone: the scope of its notifications, its instance numbers and its life cycle order. */
export interface CloneScope {
  readonly id: ResourceId;
  /** Each replica lists one instance, or the members of a cloned group in start order. */
  readonly replicas: readonly (readonly number[])[];
  readonly notify: boolean;
  readonly promotable: boolean;
  /** Replicas start and are promoted one at a time, and are demoted and stop in the reverse order. */
  readonly ordered: boolean;
  /** The clone has been deleted. Its only replica lists the instances that may still be active (deleted-orders.ts). */
  readonly isDeleted?: true;
}
