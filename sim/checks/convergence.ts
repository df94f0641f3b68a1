/**
 * The convergence invariant (S5), checked when the cluster is idle.
 *
 * Given the DC's configuration and status, the scheduler must find nothing to do. A resource that it places on a node
 * must really be active there, and one that it places nowhere must be active on no member.
 */

import { nodeIdsByName } from "../../src/core/cib/membership/membership-config.js";
import { buildHistory } from "../../src/core/cib/revisions/history.js";
import { formatVersion, type Revision } from "../../src/core/cib/revisions/revision.js";
import { withSecretValues } from "../../src/core/cib/secrets/secret-values.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { assessServices } from "../../src/core/health/forecast/assessment.js";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import { type NodeName, primitiveId, type ResourceId } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { currentView, type InstanceView, instanceViews } from "../../src/core/resources/scheduler/current.js";
import type { Action } from "../../src/core/resources/scheduler/graph.js";
import { leaseInput } from "../../src/core/resources/scheduler/input.js";
import { type Placement, schedule } from "../../src/core/resources/scheduler/schedule.js";
import type { World } from "../world/world.js";
import {
  dependenciesOf,
  fenceDevicesOf,
  follow,
  heldUpBy,
  reliesOnWatchdogs,
  type WrittenCluster,
  waitingForDevice,
  waitsForUnfencing,
} from "./documented-rules.js";
import {
  blockedResources,
  hasFailed,
  isMigrating,
  resourcesWithIgnoredFailure,
  unlessExcused,
  whyNodeIsSuspect,
} from "./excuses.js";
import type { SkipReason } from "./skip-reasons.js";

const BLOCKED = "a resource is blocked";

/** Describes how the quorate partitions differ from the scheduler's placement. Empty if they have converged. */
export function convergenceProblems<State>(world: World<State>): readonly string[] {
  return dcStates(world)
    .filter((state) => state.quorate)
    .flatMap((state) => partitionProblems(world, state));
}

/** Returns the state of each running DC: one in a healthy cluster, otherwise none or several. */
export function dcStates<State>(world: World<State>): readonly ClusterState[] {
  return world.machines.flatMap(({ name, daemon }) => {
    const state = daemon?.frozen ? undefined : world.stateOf(name);
    return state?.dc === name ? [state] : [];
  });
}

/** Returns the reason why the nodes are not all in one quorate view, or an empty list if they are. */
export function membershipProblems<State>(world: World<State>): readonly string[] {
  const dcs = dcStates(world);
  if (dcs.length !== 1) return [`there are ${dcs.length} DCs: ${dcs.map((state) => state.self).join(" ")}`];
  const [state] = dcs;
  const members = memberNames(state?.view);
  const missing = world.options.nodes.filter((node) => !members.includes(node));
  if (missing.length > 0) return [`missing from the DC's view: ${missing.join(" ")}`];
  return state?.quorate ? [] : ["the view of all nodes is not quorate"];
}

/** Returns one problem for each running node whose revision history on disk differs from that of the first. */
export function differingHistories<State>(world: World<State>): readonly string[] {
  const histories = world.machines
    .filter(({ daemon }) => daemon)
    .map(({ name, disk }) => ({ name, versions: versionsIn(disk.revisions) }));
  const [first] = histories;
  return histories
    .filter(({ versions }) => versions !== first?.versions)
    .map(({ name, versions }) => `${name} has revisions ${versions}, but ${first?.name} has ${first?.versions}`);
}

function versionsIn(revisions: readonly Revision[]): string {
  return buildHistory(revisions)
    .map(({ version }) => formatVersion(version))
    .join(" ");
}

function partitionProblems<State>(world: World<State>, state: ClusterState): readonly string[] {
  const { revision, status, membership, quorate, self } = state;
  const configuration = withSecretValues(revision);
  const now = world.machine(self).wall;
  const input = {
    configuration,
    status,
    deletions: state.deletions,
    nodeIds: nodeIdsByName(membership),
    quorate,
    ...leaseInput(status, membership, revision.previousMembership),
    dc: self,
    now,
  };
  const { graph, placements } = schedule(input);
  const pendingActions = graph.actions.filter((action) => action.kind !== "pseudo");
  const fencing = pendingActions.filter((action) => action.kind === "fence");
  // The cluster rightly waits for the administrator if it must fence or unfence a node, and nothing can.
  const findObstacle = ({ action, node }: (typeof fencing)[number]): SkipReason | [] => {
    if (action === "on") return waitsForUnfencing(configuration) ? "nothing can unfence a node" : [];
    const reason = canBeFenced(world, state, node) ? undefined : whyNodeIsSuspect(world, self, node);
    return reason === undefined ? [] : `${reason}, and nothing can fence it`;
  };
  const unfinished = pendingActions.map((action) => `${self} would still ${formatAction(action)}`);
  if (unfinished.length > 0) return unlessExcused(world, "convergence", fencing.flatMap(findObstacle)[0], unfinished);
  const members = memberNames(state.view);
  const view = currentView(input);
  const instances = view.resources.flatMap(instanceViews);
  const heldUp = heldUpResources(world, { configuration, membership });
  const migrating = view.observation.instances.flatMap(({ migration, historyId }) => (migration ? historyId : []));
  const upWhileMigrating = (migrating.length > 0 ? assessServices(state, view, { maxSize: 0 }) : []).filter(
    (service) =>
      (service.state === "up" || service.state === "not monitored") &&
      service.parts.some(({ id }) => migrating.includes(id) && heldUp.has(id)),
  );
  return [
    ...Object.entries(placements).flatMap(([instance, placement]) => {
      const mismatches = placementMismatches(world, members, instance, placement);
      return unlessExcused(world, "placement", heldUp.get(primitiveId(instance)), mismatches);
    }),
    ...upWhileMigrating.map(({ id }) => `${id} counts as up, although its migration is stuck`),
    ...members.flatMap((node) => statusMismatches(world, instances, heldUp, node)),
    ...members.flatMap((node) => roleMismatches(world, instances, heldUp, node)),
  ];
}

/** Returns whether another node has a device for the node, or may rely on its watchdog. SBD needs sbd on the node. */
function canBeFenced<State>(world: World<State>, { revision, membership }: ClusterState, node: NodeName): boolean {
  const { watchdog, facts } = world.machine(node);
  const watchedDisks = facts?.sbd?.hasWatchdog ? facts.sbd.disks.flatMap(({ paths }) => paths) : [];
  const hasDevice = fenceDevicesOf(revision.configuration, node).some(
    ({ agent, params }) =>
      agent !== "stonith:fence_sbd" || watchedDisks.some((path) => (params.devices ?? path).includes(path)),
  );
  const hasWatchdog = watchdog !== undefined && reliesOnWatchdogs(revision.configuration) && !membership.quorum.twoNode;
  return Object.keys(membership.nodes).length > 1 && (hasDevice || hasWatchdog);
}

/** The primitives that the cluster may fail to place, each with the reason. */
type HeldUp = ReadonlyMap<ResourceId, SkipReason>;

/** Returns the primitives that the manual tells the cluster to leave alone, and those that they hold up. */
function heldUpResources<State>(world: World<State>, cluster: WrittenCluster): HeldUp {
  const isActive = (id: ResourceId) => world.holders(id).length > 0 || hasFailed(world, id);
  const holding = (stuck: readonly ResourceId[], reason: SkipReason) =>
    [...heldUpBy(cluster.configuration, stuck, isActive)].map((id) => [id, reason] as const);
  const blocked = blockedResources(world);
  // A blocked stop also holds the resources that a deleted order put after it (deletion/blocked-stop-converges.scn).
  const earlier = blocked.length > 0 ? world.invariants.configurations : [];
  const orders = earlier.flatMap(dependenciesOf).filter(({ kind }) => kind === "order");
  const ordered = [...follow(orders, "dependent", blocked), ...follow(orders, "primary", blocked)];
  return new Map([
    ...holding(waitingForDevice(cluster), "a resource waits for a fence device"),
    ...holding(resourcesWithIgnoredFailure(world), "a failure is ignored"),
    ...holding(ordered, BLOCKED),
  ]);
}

/**
 * Returns one problem for each resource that counts as stopped on the node but is running, or counts as healthy but is
 * not running.
 */
function statusMismatches<State>(
  world: World<State>,
  instances: readonly InstanceView[],
  heldUp: HeldUp,
  node: NodeName,
): readonly string[] {
  const recorded = instances.flatMap(({ historyId, on }) =>
    on.filter((each) => each.node === node).map((each) => ({ ...each, resource: historyId })),
  );
  const { active } = world.machine(node).resources;
  const unrecorded = [...active.keys()].filter(
    (id) => !world.isReleased(node, id) && !recorded.some(({ resource }) => resource === id),
  );
  // A member that waits to be fenced gets no new monitor, so nothing corrects a wrong probe there.
  const missing = recorded.filter(
    ({ resource, failed, failureIgnored, unclean }) => !unclean && !failed && !failureIgnored && !active.has(resource),
  );
  const findExcuse = (resource: ResourceId) => {
    // A migration that the cluster may not finish counts as active on both nodes, wherever the resource really is.
    if (heldUp.has(primitiveId(resource)) && isMigrating(world, resource)) return "a migration is stuck";
    // A blocked resource gets no new monitor, so nothing corrects a wrong probe.
    return blockedResources(world).includes(resource) ? BLOCKED : undefined;
  };
  return [
    ...unrecorded.map((resource) => `${resource} counts as stopped on ${node}, but is running`),
    ...missing.flatMap(({ resource }) =>
      unlessExcused(world, "status", findExcuse(resource), [`${resource} counts as running on ${node}, but is not`]),
    ),
  ];
}

/**
 * Compares the instances that the DC records as promoted on a node with those that really are promoted. A failed
 * instance that is held up keeps the role that it had.
 */
function roleMismatches<State>(
  world: World<State>,
  instances: readonly InstanceView[],
  heldUp: HeldUp,
  node: NodeName,
): readonly string[] {
  const local = instances.flatMap(({ historyId, on }) =>
    on.filter((each) => each.node === node).map((each) => ({ ...each, id: historyId })),
  );
  const { promoted, failures } = world.machine(node).resources;
  const recorded = new Set(local.flatMap(({ id, role }) => (role === "Promoted" ? id : [])));
  const actual = new Set(
    [...promoted].filter((id) => !world.isReleased(node, id) || local.some((each) => each.id === id)),
  );
  return [...recorded.symmetricDifference(actual)].flatMap((id) => {
    const excuse = failures.operationsOf(id).size > 0 ? heldUp.get(primitiveId(id)) : undefined;
    const problem = `${id} is ${actual.has(id) ? "" : "not "}promoted on ${node}, but the DC records the opposite`;
    return unlessExcused(world, "roles", excuse, [problem]);
  });
}

function placementMismatches<State>(
  world: World<State>,
  members: readonly NodeName[],
  instance: string,
  { node }: Placement,
): readonly string[] {
  const [resource = instance, cloneIndex] = instance.split(":");
  const holders = world.holders(resource).filter((holder) => members.includes(holder));
  if (node !== undefined && !holders.includes(node)) return [`${instance} should be running on ${node}, but is not`];
  if (node === undefined && cloneIndex === undefined && holders.length > 0) {
    return [`${instance} should be stopped, but is running on ${holders.join(" ")}`];
  }
  return [];
}

function formatAction(action: Action): string {
  switch (action.kind) {
    case "resource":
      return `${action.operation} ${action.instance} on ${action.node}`;
    case "clear":
      return `clear ${action.scope} of ${action.resource} on ${action.node}`;
    case "fence":
      return `fence ${action.node}`;
    case "pseudo":
      return action.task;
  }
}

/** Returns one problem for each member that does not have the same journal entries as its DC, in the same order. */
export function differingJournals<State>(world: World<State>): readonly string[] {
  return dcStates(world).flatMap(({ self, view }) => {
    const dcJournal = world.journalOf(self);
    return memberNames(view).flatMap((node) => {
      const memberJournal = world.journalOf(node);
      const firstDifference = dcJournal.findIndex((entry, index) => !isSameEntry(entry, memberJournal[index]));
      if (firstDifference < 0 && memberJournal.length === dcJournal.length) return [];
      const entryIndex = firstDifference < 0 ? dcJournal.length : firstDifference;
      const [dcEntry, memberEntry] = [dcJournal[entryIndex], memberJournal[entryIndex]].map((entry) =>
        JSON.stringify(entry),
      );
      return [`the journals of ${self} and ${node} differ at entry ${entryIndex}: ${dcEntry} and ${memberEntry}`];
    });
  });
}

function isSameEntry(a: JournalEntry, b: JournalEntry | undefined): boolean {
  return deepEqual(a, b) || JSON.stringify(a) === JSON.stringify(b);
}
