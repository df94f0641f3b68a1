/** Finds the new mounts of a change, and all that the configuration and the status say about them. */

import type { AgentName, Configuration } from "../cib/configuration.js";
import { findSetup, hasDisk, listSetups, type StoredSetup, setupContaining } from "../cib/setups/setups.js";
import { isMountAgent } from "../cib/setups/storage.js";
import { at } from "../model/collections.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { hasWatchdog } from "../resources/scheduler/input.js";
import { describeGap, type Gap, protectionOf } from "../resources/scheduler/protection.js";
import { type PrimitiveSettings, primitivesIn } from "../resources/scheduler/resolve/settings.js";
import type { DiskQuery, MountPoint } from "./facts.js";

export interface ConfiguredMount extends MountPoint {
  readonly id: ResourceId;
  readonly agent: AgentName;
  readonly type: string | undefined;
}

export interface NewMount extends ConfiguredMount {
  /** The nodes that could not run this mount before the change. */
  readonly newOn: readonly NodeName[];
  /** The nodes on which the cluster has mounted on or above the directory before, so that no further files get hidden. */
  readonly coveredOn: readonly NodeName[];
  /** The mounts that end with the change, but not certainly before this one begins. */
  readonly unordered: readonly PresentMount[];
}

/** A mount of the configuration before the change. */
interface PresentMount extends ConfiguredMount {
  /** The nodes on which it is or may be mounted. */
  readonly activeOn: readonly NodeName[];
}

/** The tests of one set-up. */
export interface DiskTrial {
  readonly setup: string;
  /** All nodes, because any of them may have mounted the disk. */
  readonly nodes: readonly NodeName[];
  readonly offline: readonly NodeName[];
  /** The nodes that may run the set-up. */
  readonly runners: readonly NodeName[];
  /** Empty if only `drbd` is new. */
  readonly mounts: readonly NewMount[];
  /** `newOn` are the nodes that could not run this DRBD resource before. It is empty if only a mount is new. */
  readonly drbd: { readonly resource: string; readonly newOn: readonly NodeName[] } | undefined;
  readonly needs: readonly ResourceId[];
  /** The nodes that run all of `needs`, and are the primary of `drbd`. All nodes if there is neither. */
  readonly layerRunsOn: readonly NodeName[];
  readonly unit: string | undefined;
  /** The resource of the unit, if the cluster has it already. */
  readonly runningUnit: ResourceId | undefined;
  readonly present: readonly PresentMount[];
  /** All mounts of the configuration after the change. `isOwn`: a part of this set-up, or one of its `needs`. */
  readonly configured: readonly (ConfiguredMount & { readonly isOwn: boolean })[];
  readonly mountUnits: readonly string[];
  /** Why the cluster would not fence a node before it mounts elsewhere. The gap `requires` is that meta-attribute. */
  readonly unfenced: readonly { readonly node: NodeName; readonly cause: string; readonly gap: Gap | "requires" }[];
}

export function hasDisks(configuration: Configuration): boolean {
  return listSetups(configuration).some(hasDisk);
}

/** Returns a trial for each set-up that gains a mount or a DRBD resource, or a node for one. */
export function planDiskTrials(current: ClusterView, next: ClusterView): DiskTrial[] {
  return listSetups(next.input.configuration).flatMap((setup): DiskTrial | [] => {
    if (!hasDisk(setup)) return [];
    const nodes = next.nodes.map(({ name }) => name);
    const runners = runnersOf(setup, next);
    const present = listMounts(current).map((mount) => ({ ...mount, activeOn: activeOn(current, mount.id) }));
    const all = listMounts(next);
    const mounts = all
      .filter(({ id }) => setup.mounts.some((each) => each.id === id))
      .map((mount) => compareWithPresent(mount, setup, present, current, next))
      .filter(({ newOn }) => newOn.length > 0);
    const drbd = planDrbd(setup, current, next);
    if (mounts.length === 0 && !drbd?.newOn.length) return [];

    const layers = [...setup.needs, ...(setup.drbd ? [setup.drbd.id] : [])];
    const parts = [...setup.mounts.map(({ id }) => id), ...layers].flatMap((id) => primitivesWith(next, id));
    const disks = parts.filter(({ id }) => setup.drbd?.id === id || setup.mounts.some((each) => each.id === id));
    return {
      setup: setup.name,
      nodes,
      offline: nodes.filter((node) => !isMember(current, node)),
      runners,
      mounts,
      drbd,
      needs: setup.needs,
      layerRunsOn: nodes.filter((node) => layers.every((id) => runsOn(current, id, node))),
      unit: setup.server?.agent.class === "systemd" ? setup.server.agent.type : undefined,
      runningUnit: findSetup(current.input.configuration, setup.name)?.server?.id,
      present,
      configured: all.map((mount) => ({ ...mount, isOwn: parts.some(({ id }) => id === mount.id) })),
      mountUnits: next.settings.primitives.flatMap(({ agent }) => (agent.type.endsWith(".mount") ? agent.type : [])),
      unfenced: nodes.flatMap((node) => findFencingGap(current, next, disks, node) ?? []),
    };
  });
}

export function queryOf({ mounts, present, configured, mountUnits, unit, drbd }: DiskTrial): DiskQuery {
  const pointOf = ({ device, directory }: MountPoint): MountPoint => ({ device, directory });
  return {
    mounts: mounts.map(pointOf),
    others: [...present, ...configured].map(pointOf),
    mountUnits,
    agent: mounts[0]?.agent,
    unit,
    drbd: drbd?.resource,
  };
}

/** Returns the nodes that may run the set-up. */
function runnersOf({ nodes }: StoredSetup, view: ClusterView): NodeName[] {
  return view.nodes.map(({ name }) => name).filter((name) => nodes.length === 0 || nodes.includes(name));
}

function isMember({ nodes }: ClusterView, node: NodeName): boolean {
  return nodes.some(({ name, state }) => name === node && state === "member");
}

function parametersOf({ settings }: ClusterView, primitive: PrimitiveSettings) {
  return primitive.parametersOn(at(settings.nodes, 0));
}

function listMounts(view: ClusterView): ConfiguredMount[] {
  return view.settings.primitives
    .filter(({ agent }) => isMountAgent(agent))
    .map((primitive) => {
      const { device = "", directory = "", fstype } = parametersOf(view, primitive);
      const { id, agent } = primitive;
      return { id, agent, device, directory: directory.replace(/(.)\/+$/, "$1"), type: fstype || undefined };
    });
}

function compareWithPresent(
  mount: ConfiguredMount,
  setup: StoredSetup,
  present: readonly PresentMount[],
  current: ClusterView,
  next: ClusterView,
): NewMount {
  const runners = runnersOf(setup, next);
  const remaining = listMounts(next);
  const before = current.input.configuration;
  const formerIds = findSetup(before, setup.name)?.mounts.map(({ id }) => id) ?? [];
  const keepsGroup = setup.mounts.some(({ id }) => formerIds.includes(id));
  const endsFirst = (old: PresentMount): boolean => {
    if (old.id === mount.id || (keepsGroup && formerIds.includes(old.id))) return true;
    // A start waits for the probes, and a probe for the stop of a deleted mount. If that fails, the probe finds the mount.
    const isRenamed =
      !next.settings.resourcesById.has(old.id) &&
      old.directory === mount.directory &&
      deepEqual(old.agent, mount.agent);
    return old.activeOn.every((node) => isRenamed && runners.includes(node) && isMember(current, node));
  };
  const ending = present.filter((old) => !remaining.some(({ id, device }) => id === old.id && device === old.device));
  const formerRunners = (olds: readonly PresentMount[]): NodeName[] =>
    olds.flatMap(({ id }) => {
      const owner = setupContaining(before, id);
      // A node that joins is not tested, because it cannot be asked before.
      return owner ? runnersOf(owner, next) : [];
    });
  const predecessors = present.filter((old) => (old.id === mount.id || ending.includes(old)) && endsFirst(old));
  const same = predecessors.filter(({ device, directory }) => device === mount.device && directory === mount.directory);
  const covering = present.filter(({ directory }) => `${mount.directory}/`.startsWith(`${directory}/`));
  // A mount that stays shows the files of its own disk, which the new one would hide.
  const stays = (old: PresentMount) =>
    old.directory !== mount.directory && remaining.some((each) => each.directory === old.directory);
  const shown = covering.filter(stays).flatMap((old) => old.activeOn);
  const covered = [...formerRunners(covering), ...covering.flatMap((old) => old.activeOn)];
  return {
    ...mount,
    newOn: runners.filter((node) => !formerRunners(same).includes(node)),
    coveredOn: runners.filter((node) => covered.includes(node) && !shown.includes(node)),
    unordered: ending.filter((old) => !endsFirst(old)),
  };
}

function planDrbd(setup: StoredSetup, current: ClusterView, next: ClusterView): DiskTrial["drbd"] {
  const resourceOf = ({ drbd }: StoredSetup, view: ClusterView): string | undefined => {
    const [primitive] = drbd ? primitivesWith(view, drbd.id) : [];
    return primitive && parametersOf(view, primitive).drbd_resource;
  };
  const resource = resourceOf(setup, next);
  if (resource === undefined) return undefined;
  const former = listSetups(current.input.configuration)
    .filter((each) => resourceOf(each, current) === resource)
    .flatMap((each) => runnersOf(each, next));
  return { resource, newOn: runnersOf(setup, next).filter((node) => !former.includes(node)) };
}

function primitivesWith({ settings }: ClusterView, id: ResourceId): readonly PrimitiveSettings[] {
  const resource = settings.resourcesById.get(id);
  return resource ? primitivesIn(resource) : [];
}

function activitiesOf({ observation }: ClusterView, id: ResourceId) {
  const activities = (observation.instancesOf.get(id) ?? []).flatMap(({ active }) => active);
  return activities.map((activity) => ({ activity, node: at(observation.nodes, activity.node).name }));
}

function activeOn(view: ClusterView, id: ResourceId): NodeName[] {
  return activitiesOf(view, id).map(({ node }) => node);
}

function runsOn(view: ClusterView, id: ResourceId, name: NodeName): boolean {
  const primitives = primitivesWith(view, id);
  const runs = (primitive: PrimitiveSettings) =>
    activitiesOf(view, primitive.id).some(({ node, activity: { role, failure, pending } }) => {
      const isSettled = !failure && (pending === undefined || pending === "monitor");
      return node === name && isSettled && (!primitive.clone?.promotable || role === "Promoted");
    });
  return primitives.length > 0 && primitives.every(runs);
}

function findFencingGap(
  current: ClusterView,
  next: ClusterView,
  disks: readonly PrimitiveSettings[],
  node: NodeName,
): DiskTrial["unfenced"][number] | undefined {
  for (const disk of disks) {
    const protection = protectionOf(next, disk, node);
    if (protection.kind === "fence-device" || protection.kind === "watchdog") continue;
    if (protection.kind !== "nothing") {
      const cause = `${disk.originOf("requires") ?? disk.id} has requires=${disk.meta.requires}`;
      return { node, cause, gap: "requires" };
    }
    // A member arms its watchdog once the configuration uses it. Until then, the cluster does not recover from its loss.
    const hadToArm = isMember(current, node) && hasWatchdog(current.input);
    if (protection.cause === "watchdog-not-armed" && !hadToArm) continue;
    return { node, cause: describeGap(protection.cause), gap: protection.cause };
  }
  return undefined;
}
