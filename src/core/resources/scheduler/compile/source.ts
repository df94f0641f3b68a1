/** Sources: the part of the configuration or the cluster state from which a score, a ban or a relation comes. */
import type { Difference } from "../../../cib/health/comparisons.js";
import type { Name, ResourceId } from "../../../model/names.js";
import type { Role } from "../../../model/role.js";
import type { Score } from "../../../model/score.js";

/** Why a node cannot be given any resource. */
export type Unavailability = "offline" | "unclean" | "pending" | "awaited" | "standby" | "maintenance" | "shutdown";

export type CloneOption = "clone-max" | "clone-node-max" | "promoted-max" | "promoted-node-max";

/** Why a clone's replica is no place for an address. `until` is wall-clock time in ms. */
export type ReplicaProblem = { readonly instance: number } & (
  | { readonly state: "failed" | "stopped" | "restarting" }
  /** It has not passed the test of a rolling restart yet, or has failed it. */
  | { readonly state: "untested" | "worse" }
  | { readonly state: "held-down"; readonly until: number }
);

/** `unconfirmed`: the node seems to be sound, but may only be slower or faster than the holder to notice a change. */
export type Unsoundness = "failing-check" | "empty-backend" | "unconfirmed";

/** Nodes are array indexes. A source without a node refers to the node of the term that carries it. */
export type Source =
  /** A location, colocation or order constraint. */
  | { readonly kind: "constraint"; readonly id: Name }
  /** The colocation or order between the members of a group. */
  | { readonly kind: "group"; readonly id: ResourceId }
  /** The order of a group or constraint that has been removed (deleted-orders.ts). */
  | { readonly kind: "deleted-order"; readonly id: Name }
  | { readonly kind: "clone"; readonly id: ResourceId; readonly option: CloneOption }
  /** The constraint `id` needs a ticket that is revoked or in standby. */
  | { readonly kind: "ticket"; readonly id: Name; readonly ticket: Name }
  | { readonly kind: "node"; readonly state: Unavailability }
  | { readonly kind: "health" }
  /** The node's readiness test has failed. */
  | { readonly kind: "not-ready"; readonly reason: string }
  /** The address is colocated with a clone whose replica on another node is in a better state. */
  | ({ readonly kind: "replica" } & ReplicaProblem)
  /** The check or the proxy `id` suggests that the node would not serve the clients of the address. */
  | { readonly kind: "unsound"; readonly id: ResourceId; readonly problem: Unsoundness }
  /** The node lacks something that the holder serves, or is a holder that no client reaches. */
  | { readonly kind: "difference"; readonly difference: Difference }
  /** No client reaches the holder, but nothing shows that this node would do better. */
  | { readonly kind: "unproven" }
  /** The node's leases keep lapsing, or it has stalled while those of another node do. */
  | { readonly kind: "slow" }
  | { readonly kind: "hung-executor" }
  /** The node's calls of the address's provider fail. */
  | { readonly kind: "no-provider" }
  /** The node has asked the address's provider in vain, and more recently than another node. */
  | { readonly kind: "no-progress" }
  /** The provider delivers the address to `owner`. */
  | { readonly kind: "undelivered"; readonly owner: number }
  /** `symmetric-cluster` is false and no location constraint enables the node. */
  | { readonly kind: "opt-in" }
  /** The constraint `id` limits the resource to other nodes with `resource-discovery=exclusive`. */
  | { readonly kind: "exclusive-discovery"; readonly id: Name }
  | { readonly kind: "stickiness" }
  /** A move would restart a promotable clone whose agent has yet to set a promotion score. */
  | { readonly kind: "awaited-score" }
  /** The node runs fewer instances of this unique clone than the current one. */
  | { readonly kind: "rebalance" }
  /** The other terms add up to a negative total, which rules the node out. */
  | { readonly kind: "negative-score"; readonly total: Score }
  /** A utilization attribute. */
  | { readonly kind: "capacity"; readonly attribute: Name }
  /** The score that the agent set. It is a ban on promotion when the score is missing or the total is negative. */
  | { readonly kind: "promotion-score" }
  | { readonly kind: "fail-count"; readonly count: number; readonly threshold: number }
  /** An operation failed on `node`, and its result or its `on-fail` restricts the instance. */
  | { readonly kind: "failure"; readonly node: number }
  | { readonly kind: "target-role"; readonly role: Role }
  | { readonly kind: "stop-all-resources" }
  | { readonly kind: "no-quorum"; readonly policy: Name }
  /** The nodes that are stopping take the quorum with them. */
  | { readonly kind: "losing-quorum" }
  /** Fencing is enabled, but no fence device is configured. */
  | { readonly kind: "no-fence-device" }
  /** `node` shut down while the instance was unmanaged, and nothing has proven a stop since. */
  | { readonly kind: "left-running"; readonly node: number }
  | { readonly kind: "shutdown-lock"; readonly node: number }
  | { readonly kind: "multiple-active"; readonly policy: Name }
  /** `is-managed` is false, or the resource, its node or the cluster is in maintenance. */
  | { readonly kind: "unmanaged" }
  /** A mandatory order makes the stop or demote wait for an action of the instance `waitsFor`, which cannot run. */
  | { readonly kind: "immovable"; readonly order: Source; readonly waitsFor: number | undefined }
  /** A live migration is in flight. */
  | { readonly kind: "migrating" }
  /** The next move waits until the source of an earlier live migration, or a resource on its target, has stopped. */
  | { readonly kind: "draining" }
  | { readonly kind: "orphan" }
  /** A drill has moved the resource to a standby, and has not brought it back. */
  | { readonly kind: "way-back" }
  /** An operator asked to move `resource`. */
  | { readonly kind: "move"; readonly resource: ResourceId };

/** One contribution to the score of a node. -INFINITY is a ban. */
export interface Term {
  readonly score: Score;
  readonly source: Source;
}
