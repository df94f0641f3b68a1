/** The current state of the cluster as a resource tree with node names, for status displays. Built by current.ts. */
import type { AgentName } from "../../cib/configuration.js";
import type { NodeState, RestartGrace } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { Role } from "../../model/role.js";
import type { ScheduleInput } from "./input.js";
import type { Observation } from "./observe/observation.js";
import type { Settings } from "./resolve/settings.js";

export interface ClusterView {
  /** Sorted by name. */
  readonly nodes: readonly NodeView[];
  /** In the order of the configuration; orphans after them. */
  readonly resources: readonly ResourceView[];
  readonly input: ScheduleInput;
  readonly settings: Settings;
  readonly observation: Observation;
}

export interface NodeView {
  readonly name: NodeName;
  readonly state: NodeState;
  readonly online: boolean;
  /** In the membership, but not ready to run resources. */
  readonly pending: boolean;
  /** The node's daemon exited and may return, so its resources are left alone. */
  readonly awaited?: RestartGrace;
  /** The reason why the node must be fenced. */
  readonly unclean?: string;
  readonly standby: boolean;
  /** An operation with `on-fail: standby` failed here. */
  readonly standbyOnFail: boolean;
  readonly maintenance: boolean;
  /** The node has asked to shut down. */
  readonly shutdown: boolean;
  /** The status text, such as `online`, `OFFLINE (standby)` or `UNCLEAN (offline)`. */
  readonly statusText: string;
  /** A resource is or may be active on the node. */
  readonly active: boolean;
}

export type ResourceView = InstanceView | GroupView | CloneView;

export interface InstanceView {
  readonly kind: "primitive";
  /** Includes the instance number in a clone: `api:1`. */
  readonly id: string;
  /** The id in operation records and fail counts: `api`. */
  readonly historyId: ResourceId;
  readonly agent: AgentName;
  /** The nodes on which the instance is or may be active, sorted by name. Empty if it is stopped. */
  readonly on: readonly ActiveView[];
  /** A probe in flight on a node where the instance is not active. */
  readonly pending?: { readonly task: PendingTask; readonly node: NodeName };
  readonly managed: boolean;
  readonly maintenance: boolean;
  /** The cluster leaves the instance alone until an administrator intervenes. */
  readonly blocked: boolean;
  /** The node that the instance waits for because of `shutdown-lock`. */
  readonly lockedTo?: NodeName;
  /** `target-role` is Stopped. */
  readonly disabled: boolean;
  readonly targetRole?: Role;
  readonly orphan: boolean;
}

export type PendingTask = "Starting" | "Stopping" | "Promoting" | "Demoting" | "Migrating" | "Monitoring";

export interface ActiveView {
  readonly node: NodeName;
  /** `Promoted` while a promote or demote is pending. */
  readonly role: Role;
  readonly pending?: PendingTask;
  readonly failed: boolean;
  readonly failureIgnored: boolean;
  /** The node is unclean, so the instance may or may not be running. */
  readonly unclean: boolean;
}

export interface GroupView {
  readonly kind: "group";
  readonly id: string;
  readonly members: readonly InstanceView[];
  readonly managed: boolean;
  readonly disabled: boolean;
}

export interface CloneView {
  readonly kind: "clone";
  readonly id: ResourceId;
  /** The id of the cloned primitive or group. */
  readonly child: ResourceId;
  readonly promotable: boolean;
  readonly unique: boolean;
  readonly replicas: readonly (InstanceView | GroupView)[];
  readonly managed: boolean;
  readonly disabled: boolean;
}
