/**
 * Checks that a deletion keeps the order of stops: no resource begins to stop while a deleted one that was ordered after
 * it is still running or stopping on a member.
 *
 * A resource counts as running from its start until its agent reports it as stopped, because the cluster can know no
 * better. The check covers groups and mandatory, symmetrical orders between starts that every revision with both resources
 * has had. It leaves out partitions without quorum, migrations, and clusters that have ever left resources alone.
 */
import type { Configuration } from "../../src/core/cib/configuration.js";
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import { type NodeName, primitiveId, type ResourceId } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import type { OperationResult } from "../../src/core/protocol/host-io.js";
import { hasUnmanagedResource, isTrue, primitivesBelow, valuesOf, writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

interface Instance {
  readonly node: NodeName;
  readonly id: ResourceId;
  readonly isCloned: boolean;
}

export class DeletionOrder {
  /** By `NODE RESOURCE`. */
  readonly #running = new Map<string, Instance>();
  readonly #migrated = new Set<ResourceId>();

  /** `history` returns the configurations of all revisions so far. */
  constructor(private readonly history: () => readonly Configuration[]) {}

  /** Records that a node runs an operation of the DC. Throws a `Violation` if it is a stop that comes too early. */
  requested(node: NodeName, { resource, operation, params }: OperationSpec, states: readonly ClusterState[]): void {
    const instance = { node, id: primitiveId(resource), isCloned: params.CRM_meta_clone_max !== undefined };
    if (operation === "start") this.#running.set(`${node} ${resource}`, instance);
    if (operation === "migrate_to") this.#migrated.add(instance.id);
    const state = states.find(({ self }) => self === node);
    if (operation !== "stop" || !state?.quorate || state.status.nodes[node]?.state !== "member") return;
    const { configuration } = state.revision;
    // Other instances of a configured clone may still serve the dependent.
    if (instance.isCloned && has(configuration, instance.id)) return;
    for (const other of this.#running.values()) {
      if (has(configuration, other.id) || state.status.nodes[other.node]?.state !== "member") continue;
      if (other.node !== node && (instance.isCloned || other.isCloned)) continue;
      if (this.#mustStopFirst(other.id, instance.id))
        throw new Violation("stopped under a deleted resource", { node, resource, running: other.id, on: other.node });
    }
  }

  finished(node: NodeName, { resource, operation, params }: OperationSpec, { kind, rc }: OperationResult): void {
    const isStopped = kind !== "timed-out" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
    const isIgnored = operation === "stop" && params.CRM_meta_on_fail === "ignore";
    // After these, the cluster may count the resource as stopped without a successful stop.
    const isRejected = rc === OcfRc.notInstalled || rc === OcfRc.invalidParameter;
    if (isStopped || isIgnored || isRejected) this.#running.delete(`${node} ${resource}`);
  }

  powerCut(node: NodeName): void {
    for (const [key, instance] of this.#running) if (instance.node === node) this.#running.delete(key);
  }

  #mustStopFirst(upper: ResourceId, lower: ResourceId): boolean {
    if (upper === lower || this.#migrated.has(upper) || this.#migrated.has(lower)) return false;
    const history = this.history();
    const withBoth = history.filter((each) => has(each, upper) && has(each, lower));
    return withBoth.length > 0 && withBoth.every((each) => isOrdered(each, lower, upper)) && !history.some(leavesAlone);
  }
}

function has(configuration: Configuration, id: ResourceId): boolean {
  return writtenPrimitives(configuration).some((each) => each.id === id);
}

function leavesAlone(configuration: Configuration): boolean {
  const stopsDeleted = isTrue(valuesOf(configuration.properties)["stop-orphan-resources"], true);
  return !stopsDeleted || hasUnmanagedResource(configuration);
}

/** Returns whether `then` starts after `first` and stops before it. */
function isOrdered(configuration: Configuration, first: ResourceId, then: ResourceId): boolean {
  const position = (container: ResourceId, id: ResourceId) =>
    primitivesBelow(configuration, container).findIndex((each) => each.id === id);
  const groups = configuration.resources
    .map((each) => (each.kind === "clone" ? each.child : each))
    .filter(({ kind, meta }) => kind === "group" && isTrue(valuesOf(meta).ordered, true));
  if (groups.some(({ id }) => position(id, first) >= 0 && position(id, first) < position(id, then))) return true;
  return configuration.constraints.some(
    (order) =>
      order.kind === "order" &&
      order.orderKind === "Mandatory" &&
      order.symmetrical &&
      order.firstAction === "start" &&
      order.thenAction === "start" &&
      position(order.first, first) >= 0 &&
      position(order.then, then) >= 0,
  );
}
