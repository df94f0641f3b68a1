/**
 * Matches instances and sync groups across the nodes' files. A failover unit is one instance, or one sync group, whose
 * addresses move together.
 *
 * Instances on different nodes are matched by name or, failing that, by `virtual_router_id`.
 */
import type { Instance, Settings, SyncGroup, Tracked } from "./settings.js";
import type { Statement } from "./statements.js";

/** One node's definition of an instance. */
export interface Part {
  readonly machine: Settings;
  readonly instance: Instance;
}

export interface Unit {
  readonly name: string;
  readonly from: Statement;
  /** Never empty. */
  readonly parts: readonly Part[];
  readonly groups: readonly (readonly [Settings, SyncGroup])[];
}

export function unitsOf(machines: readonly Settings[]): readonly Unit[] {
  const seen = new Set<Instance>();
  return machines.flatMap((machine) =>
    machine.instances.flatMap((instance): readonly Unit[] => {
      if (seen.has(instance)) return [];
      const unit = unitOf(machine, instance, machines);
      for (const part of unit.parts) seen.add(part.instance);
      return [unit];
    }),
  );
}

function unitOf(machine: Settings, instance: Instance, machines: readonly Settings[]): Unit {
  const group = groupOf(machine, instance);
  const together = group ? machine.instances.filter(({ name }) => group.members.includes(name)) : [instance];
  const parts = machines.flatMap((other) =>
    together.flatMap((one) => {
      const same = other === machine ? one : sameInstance(one, other.instances);
      return same ? [{ machine: other, instance: same }] : [];
    }),
  );
  const groups = machines.flatMap((other) => {
    const [part] = parts.filter((one) => one.machine === other);
    const same = part && groupOf(other, part.instance);
    return same ? [[other, same] as const] : [];
  });
  return { name: group?.name ?? instance.name, from: group?.from ?? instance.from, parts, groups };
}

function groupOf({ groups }: Settings, { name }: Instance): SyncGroup | undefined {
  return groups.find(({ members }) => members.includes(name));
}

function sameInstance({ name, routerId }: Instance, others: readonly Instance[]): Instance | undefined {
  return (
    others.find((other) => other.name === name) ??
    others.find((other) => routerId !== undefined && other.routerId === routerId)
  );
}

/**
 * Returns each check once. Weights on the members of a sync group are ignored (keepalived.conf(5), "VRRP
 * synchronization group").
 */
export function trackedOn({ parts, groups }: Unit, machine: Settings): readonly Tracked[] {
  const group = groups.find(([other]) => other === machine)?.[1];
  const own = parts.flatMap((part) => (part.machine === machine ? part.instance.tracked : []));
  const all = [...(group?.tracked ?? []), ...own.map((each) => (group ? { ...each, weight: 0 } : each))];
  return all.filter((each, index) => all.findIndex(({ check }) => check.name === each.check.name) === index);
}
