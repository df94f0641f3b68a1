/**
 * Matches instances and sync groups across the nodes' files. A failover unit is one instance, or one sync group, whose
 * addresses move together.
 *
 * Instances on different nodes are matched by name or, failing that, by `virtual_router_id`.
 */
import type { Instance, NodeSettings, SyncGroup, TrackedCheck } from "./settings.js";
import type { Statement } from "./statements.js";

/** One node's definition of an instance. */
interface InstanceDefinition {
  readonly settings: NodeSettings;
  readonly instance: Instance;
}

export interface FailoverUnit {
  readonly name: string;
  readonly from: Statement;
  /** Never empty. */
  readonly definitions: readonly InstanceDefinition[];
  readonly groups: readonly (readonly [NodeSettings, SyncGroup])[];
}

export function findFailoverUnits(nodes: readonly NodeSettings[]): readonly FailoverUnit[] {
  const seen = new Set<Instance>();
  return nodes.flatMap((settings) =>
    settings.instances.flatMap((instance): readonly FailoverUnit[] => {
      if (seen.has(instance)) return [];
      const unit = buildUnit(settings, instance, nodes);
      for (const definition of unit.definitions) seen.add(definition.instance);
      return [unit];
    }),
  );
}

function buildUnit(settings: NodeSettings, instance: Instance, nodes: readonly NodeSettings[]): FailoverUnit {
  const group = findSyncGroup(settings, instance);
  const members = group ? settings.instances.filter(({ name }) => group.members.includes(name)) : [instance];
  const definitions = nodes.flatMap((nodeSettings) =>
    members.flatMap((candidate) => {
      const counterpart =
        nodeSettings === settings ? candidate : findMatchingInstance(candidate, nodeSettings.instances);
      return counterpart ? [{ settings: nodeSettings, instance: counterpart }] : [];
    }),
  );
  const groups = nodes.flatMap((nodeSettings) => {
    const [definition] = definitions.filter((candidate) => candidate.settings === nodeSettings);
    const counterpart = definition && findSyncGroup(nodeSettings, definition.instance);
    return counterpart ? [[nodeSettings, counterpart] as const] : [];
  });
  return { name: group?.name ?? instance.name, from: group?.from ?? instance.from, definitions, groups };
}

function findSyncGroup({ groups }: NodeSettings, { name }: Instance): SyncGroup | undefined {
  return groups.find(({ members }) => members.includes(name));
}

function findMatchingInstance({ name, routerId }: Instance, others: readonly Instance[]): Instance | undefined {
  return (
    others.find((other) => other.name === name) ??
    others.find((other) => routerId !== undefined && other.routerId === routerId)
  );
}

/**
 * Returns each check once. Weights on the members of a sync group are ignored (keepalived.conf(5), "VRRP
 * synchronization group").
 */
export function trackedChecks({ definitions, groups }: FailoverUnit, settings: NodeSettings): readonly TrackedCheck[] {
  const group = groups.find(([nodeSettings]) => nodeSettings === settings)?.[1];
  const instanceChecks = definitions.flatMap((definition) =>
    definition.settings === settings ? definition.instance.tracked : [],
  );
  const checks = [
    ...(group?.tracked ?? []),
    ...instanceChecks.map((tracked) => (group ? { ...tracked, weight: 0 } : tracked)),
  ];
  return checks.filter(
    (tracked, index) => checks.findIndex(({ check }) => check.name === tracked.check.name) === index,
  );
}
