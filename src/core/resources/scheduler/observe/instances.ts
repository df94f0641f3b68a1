/** Lists the instances of all resources, and attributes every history and fail count in the status to one of them. */

import type { ResourceId } from "../../../model/names.js";
import type { ScheduleInput } from "../input.js";
import type { NodeReport, OperationHistory, ResourceHistory } from "../node-reports.js";
import type { NodeSettings, PrimitiveSettings, Settings } from "../resolve/settings.js";
import { type FailCounter, readCounters } from "./failures.js";
import { computeLocalStatus, isNeverStarted, type LocalStatus } from "./local-status.js";
import { isHistoryObsolete } from "./lost-nodes.js";
import type { InstanceIdentity, NodeIndex, ObservedNode } from "./observation.js";

/** An instance with its status on each node that reports anything about it, in node order. */
export interface ReportedInstance extends Omit<InstanceIdentity, "index"> {
  readonly statuses: LocalStatus[];
  /** Nodes that have nothing to report but a negative probe. To save time, they have no entry in `statuses`. */
  readonly neverStarted: NodeIndex[];
}

export interface ReportingNode {
  readonly node: ObservedNode;
  readonly nodeSettings: NodeSettings;
  readonly state: NodeReport | undefined;
}

const NUMBERED_ID = /^(.+):(\d+)$/;
const NO_COUNTERS: readonly FailCounter[] = [];

/** Returns the configured instances in configuration order, then the orphans, active or not. */
export function reportedInstances(
  input: ScheduleInput,
  settings: Settings,
  nodes: readonly ReportingNode[],
): readonly ReportedInstance[] {
  const registry = new InstanceRegistry(input, settings);
  const migrated = migratedResources(nodes);
  for (const node of nodes) registry.addReports(node, migrated);
  return registry.all();
}

/**
 * Returns the resources that have a record of `migrate_to`. For these, even the time of a probe matters (migration.ts).
 */
function migratedResources(nodes: readonly ReportingNode[]): ReadonlySet<ResourceId> {
  const isDeparture = ({ operation }: OperationHistory) => operation === "migrate_to";
  const histories = nodes.flatMap(
    ({ state }) => state?.histories.filter((each) => each.operations.some(isDeparture)) ?? [],
  );
  return new Set(histories.map(({ resource }) => resource));
}

class InstanceRegistry {
  private readonly configured = new Map<ResourceId, readonly ReportedInstance[]>();
  private readonly orphans = new Map<ResourceId, ReportedInstance>();

  constructor(
    private readonly input: ScheduleInput,
    private readonly settings: Settings,
  ) {
    for (const resource of settings.primitives) this.configured.set(resource.id, instantiate(resource, settings.nodes));
  }

  all(): readonly ReportedInstance[] {
    return [...[...this.configured.values()].flat(), ...this.orphans.values()];
  }

  addReports({ node, nodeSettings, state }: ReportingNode, migrated: ReadonlySet<ResourceId>): void {
    const counters = this.countersOn(nodeSettings);
    const statusOf = (instance: ReportedInstance, history: ResourceHistory | undefined) => {
      const { resource } = instance;
      const report = { resource, node, nodeSettings, history, counters: counters.get(instance) ?? NO_COUNTERS };
      return computeLocalStatus(report, this.settings.now);
    };
    for (const recorded of state?.histories ?? []) {
      const instance = this.find(recorded.resource, node.index) ?? this.orphan(recorded);
      const isObsolete =
        node.presence === "offline" && isHistoryObsolete(this.input, this.settings, instance.resource, node.name);
      const history = isObsolete ? { ...recorded, operations: [] } : recorded;
      if (
        instance.kind !== "orphan" &&
        isNeverStarted(instance.resource, history) &&
        !counters.has(instance) &&
        !migrated.has(history.resource)
      ) {
        instance.neverStarted.push(node.index);
        continue;
      }
      const status = statusOf(instance, history);
      const existing = statusOn(instance, node);
      // A node may have several numbered histories for an anonymous clone, but only one can be its instance.
      if (!existing) instance.statuses.push(status);
      else if (existing.activity && status.activity) this.orphan(history).statuses.push(status);
      else if (relevance(status) > relevance(existing)) instance.statuses.splice(-1, 1, status);
    }
    for (const instance of counters.keys())
      if (!statusOn(instance, node)) instance.statuses.push(statusOf(instance, undefined));
  }

  private countersOn(node: NodeSettings): ReadonlyMap<ReportedInstance, readonly FailCounter[]> {
    const counters = new Map<ReportedInstance, readonly FailCounter[]>();
    for (const counter of readCounters(node.attributes)) {
      const instance = this.find(counter.resource, node.index);
      if (instance) counters.set(instance, [...(counters.get(instance) ?? []), counter]);
    }
    return counters;
  }

  /** Returns the configured instance that a node knows by this id. */
  private find(id: ResourceId, node: number): ReportedInstance | undefined {
    const exact = this.configured.get(id);
    const numbered = exact ? null : NUMBERED_ID.exec(id);
    const instances = exact ?? this.configured.get(numbered?.[1] ?? id) ?? [];
    const kind = instances[0]?.kind;
    if (kind === "anonymous") return instances[node];
    if (kind === "unique") return numbered ? instances[Number(numbered[2])] : undefined;
    return exact?.[0];
  }

  /**
   * Returns the orphan instance for a history, and creates it if necessary. A surplus clone instance keeps the settings
   * of its primitive, so that it is stopped with the right parameters.
   */
  private orphan({ resource: id, agent }: ResourceHistory): ReportedInstance {
    const existing = this.orphans.get(id);
    if (existing) return existing;
    const [, base = id, number] = NUMBERED_ID.exec(id) ?? [];
    const configured = this.settings.resourcesById.get(base);
    const orphan =
      configured?.kind === "primitive" && configured.clone && number !== undefined
        ? newInstance("orphan", configured, Number(number))
        : newInstance("orphan", this.settings.orphan(id, agent));
    this.orphans.set(id, orphan);
    return orphan;
  }
}

function instantiate(resource: PrimitiveSettings, nodes: readonly NodeSettings[]): readonly ReportedInstance[] {
  const { clone } = resource;
  if (!clone) return [newInstance("primitive", resource)];
  if (!clone.unique) return nodes.map(({ index }) => newInstance("anonymous", resource, undefined, index));
  return Array.from({ length: clone.cloneMax }, (_, number) => newInstance("unique", resource, number));
}

function newInstance(
  kind: InstanceIdentity["kind"],
  resource: PrimitiveSettings,
  number?: number,
  node?: number,
): ReportedInstance {
  const historyId = number === undefined ? resource.id : `${resource.id}:${number}`;
  return { kind, resource, historyId, number, node, statuses: [], neverStarted: [] };
}

/**
 * Returns the instance's status on the node that is being added, if any. Nodes are added in order, so only the last
 * status can be this node's.
 */
function statusOn({ statuses }: ReportedInstance, node: ObservedNode): LocalStatus | undefined {
  const last = statuses[statuses.length - 1];
  return last?.report.node === node ? last : undefined;
}

function relevance({ activity, state }: LocalStatus): number {
  if (activity) return 3;
  return state.failures.length > 0 ? 2 : Number(state.known);
}
