/**
 * The result of the resolve stage: the configuration with templates, inheritance, defaults and rules applied.
 *
 * Later stages read typed values from here and never parse an option themselves. Constraints are not part of the
 * settings: the compile stage reads them from the configuration and evaluates their rules with rules.ts.
 */

import type { AgentName, Values } from "../../../cib/configuration.js";
import type { NodeConditions } from "../../../cib/health/conditions.js";
import type { OptionValue } from "../../../cib/options/option.js";
import type { CLUSTER_PROPERTIES, PropertyName } from "../../../cib/options/registry.js";
import type { Millis } from "../../../model/duration.js";
import type { NodeName, ResourceId } from "../../../model/names.js";
import type { Role } from "../../../model/role.js";
import type { Score } from "../../../model/score.js";

export interface Settings {
  /** The time at which rules are evaluated, in milliseconds since the epoch. */
  readonly now: number;
  readonly options: ClusterOptions;
  /** In the order of `ScheduleInput.nodes`. */
  readonly nodes: readonly NodeSettings[];
  readonly nodesByName: ReadonlyMap<NodeName, NodeSettings>;
  /** Top-level resources in configuration order. */
  readonly resources: readonly ResourceSettings[];
  /** Primitives at every level, in configuration order. */
  readonly primitives: readonly PrimitiveSettings[];
  /** Resources at every level. Orphans are not included. */
  readonly resourcesById: ReadonlyMap<ResourceId, ResourceSettings>;
  /** A node has an enabled fence device, or the nodes have a watchdog. */
  readonly hasFenceDevice: boolean;
  /** Resources that need no fencing do not wait for it: an address is leased, or `runsWithoutDevice` holds. */
  readonly recoversBeforeFencing: boolean;
  /**
   * Fencing is enabled without a device, but some resource needs none, and the cluster has a majority or is in
   * availability mode. Only the resources that need fencing then wait for a device.
   */
  readonly runsWithoutDevice: boolean;
  /** Fencing is enabled, and a fence device provides unfencing or a resource requires it. */
  readonly unfencing: boolean;
  /**
   * The next time after `now` at which a date rule (of options or constraints) can change or a timed constraint
   * expires.
   */
  readonly nextRuleChange: number | undefined;
  /** Returns the settings for a resource that has history but is no longer configured. */
  orphan(id: ResourceId, agent: AgentName): PrimitiveSettings;
}

/** Every cluster option under its registry name, as in `options["stonith-enabled"]`. Durations are milliseconds. */
export type ClusterOptions = {
  readonly [Name in PropertyName]: OptionValue<(typeof CLUSTER_PROPERTIES)[number], Name>;
};

/** Capacities or demands by utilization attribute. A missing attribute counts as 0. */
export type Utilization = Readonly<Record<string, number>>;

export interface NodeSettings {
  /** Position in `Settings.nodes`. */
  readonly index: number;
  readonly name: NodeName;
  readonly id: string;
  /** Permanent, transient and built-in (`#uname`...) attributes. The object has no prototype. */
  readonly attributes: Values;
  readonly conditions: NodeConditions;
  /** See `ScheduleInput.awaitsAddressProbes`. */
  readonly awaitsAddressProbes: boolean;
  readonly capacity: Utilization;
  /** The location score that `node-health-strategy` gives every resource on this node. */
  readonly health: Score;
  /** Returns an attribute read as a score, which may be a health color. Undefined if it is not set. */
  attributeScore(name: string): Score | undefined;
}

export type ResourceSettings = PrimitiveSettings | GroupSettings | CloneSettings;

/** Effective meta-attributes of any resource (Pacemaker Explained, "Resource Meta-Attributes"). */
export interface CommonSettings {
  readonly id: ResourceId;
  /** All effective meta-attributes as text, including inherited and user-defined ones. */
  readonly meta: Values;
  /** The highest role allowed. `Promoted` is normalized to `Started`, as is `Unpromoted` unless promotable. */
  readonly targetRole: "Stopped" | "Unpromoted" | "Started";
  /** False with `is-managed=false` and whenever `maintenance` is true. Node maintenance is not considered. */
  readonly managed: boolean;
  /** The `maintenance` meta-attribute or the `maintenance-mode` cluster option. */
  readonly maintenance: boolean;
  readonly priority: Score;
  readonly critical: boolean;
  readonly multipleActive: "stop_start" | "stop_only" | "block" | "stop_unexpected";
  readonly allowUnhealthyNodes: boolean;
  /**
   * Returns the instance attributes, including inherited ones. All nodes share one object unless a rule depends on the
   * node.
   */
  parametersOn(node: NodeSettings): Values;
  /** Returns the id of the resource or template, or `rsc_defaults`, that sets a meta-attribute. For explanations. */
  originOf(metaAttribute: string): string | undefined;
}

export type Requires = "nothing" | "quorum" | "fencing" | "unfencing" | "lease";

export interface PrimitiveSettings extends CommonSettings {
  readonly kind: "primitive";
  readonly agent: AgentName;
  readonly template: string | undefined;
  /** The group and the clone that contain it, directly or not. */
  readonly group: GroupSettings | undefined;
  readonly clone: CloneSettings | undefined;
  readonly orphan: boolean;
  readonly isFenceDevice: boolean;
  readonly providesUnfencing: boolean;
  readonly stickiness: Score;
  /** Never `fencing` or `unfencing` while fencing is disabled, and `lease` only if the input has leases. */
  readonly requires: Requires;
  /** False if the resource is declared safe to run on several nodes at once, and for a fence device. */
  readonly isExclusive: boolean;
  /**
   * Set if `two-node-mode=availability` lets the resource run in both partitions, so that it requires `nothing`:
   * `address` if it is configured with `requires=lease`, `service` with `requires=quorum`.
   */
  readonly availability?: "address" | "service";
  /** 0: failures never ban it from a node. */
  readonly migrationThreshold: number;
  /** 0: failures never expire. */
  readonly failureTimeout: Millis;
  readonly allowMigrate: boolean;
  readonly utilization: Utilization;
  /** The enabled recurring operations, one per name and interval. */
  readonly recurring: readonly OperationSettings[];
  /** Returns the effective options of any operation, configured or not. A probe is `("monitor", 0)`. Cached. */
  operation(name: string, interval: Millis): OperationSettings;
}

export interface GroupSettings extends CommonSettings {
  readonly kind: "group";
  readonly clone: CloneSettings | undefined;
  readonly members: readonly PrimitiveSettings[];
  /** The legacy meta-attributes `ordered` and `collocated`; both default to true. */
  readonly ordered: boolean;
  readonly colocated: boolean;
}

/** Pacemaker Explained, "Clone Options". */
export interface CloneSettings extends CommonSettings {
  readonly kind: "clone";
  readonly child: PrimitiveSettings | GroupSettings;
  readonly unique: boolean;
  readonly cloneMax: number;
  /** At most 1 for an anonymous clone. */
  readonly cloneNodeMax: number;
  readonly cloneMin: number;
  readonly promotable: boolean;
  /** Both are 0 unless the clone is promotable. */
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
  readonly notify: boolean;
  readonly ordered: boolean;
  readonly interleave: boolean;
}

export type OnFail = "ignore" | "block" | "stop" | "restart" | "standby" | "fence" | "demote";

/** Pacemaker Explained, "Operation Properties". */
export interface OperationSettings {
  readonly name: string;
  readonly interval: Millis;
  /** The resource has an enabled definition with this name and interval. */
  readonly configured: boolean;
  /** As configured. Without one, a recurring operation runs in the role Started or Unpromoted. */
  readonly role: Role | undefined;
  readonly timeout: Millis;
  /** With defaults applied. Never `fence` while fencing is disabled, and `demote` only where that is valid. */
  readonly onFail: OnFail;
  /** All effective meta-attributes as text. */
  readonly meta: Values;
  /** Returns the resource's parameters together with this operation's own, such as `OCF_CHECK_LEVEL`. */
  parametersOn(node: NodeSettings): Values;
  /**
   * Returns the parameters that recorded digests cover. Where the resource and the operation both set one, the
   * resource's value counts.
   */
  digestedParametersOn(node: NodeSettings): Values;
}

/** Returns the primitives at or below a resource, in start order. */
export function primitivesIn(resource: ResourceSettings): readonly PrimitiveSettings[] {
  if (resource.kind === "clone") return primitivesIn(resource.child);
  return resource.kind === "group" ? resource.members : [resource];
}

/** Returns the id of the top-level resource that contains a primitive. Any other id is returned as it is. */
export function rootId({ resourcesById }: Settings, id: ResourceId): ResourceId {
  const primitive = resourcesById.get(id);
  return primitive?.kind === "primitive" ? (primitive.clone ?? primitive.group ?? primitive).id : id;
}

/** Returns whether the resource may be recovered from a lost node only after that node has been fenced. */
export function needsFencing({ requires }: PrimitiveSettings): boolean {
  return requires === "fencing" || requires === "unfencing";
}
