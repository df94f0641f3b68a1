/** Builds the view of the current cluster state from the first two stages of the scheduler. */
import type { NodeStatus } from "../../cib/status.js";
import { at } from "../../model/collections.js";
import { compareNames, type NodeName, sortedNames } from "../../model/names.js";
import { parseRole } from "../../model/role.js";
import type { ScheduleInput } from "./input.js";
import { describeUnclean } from "./observe/nodes.js";
import type { Activity, Observation, ObservedInstance, ObservedNode } from "./observe/observation.js";
import { observe } from "./observe/observe.js";
import { resolve } from "./resolve/resolve.js";
import { type CloneSettings, type GroupSettings, type PrimitiveSettings, primitivesIn } from "./resolve/settings.js";
import type {
  ActiveView,
  CloneView,
  ClusterView,
  GroupView,
  InstanceView,
  NodeView,
  PendingTask,
  ResourceView,
} from "./view.js";

export type * from "./view.js";

type ObservedCluster = Pick<ClusterView, "settings" | "observation">;

export function currentView(input: ScheduleInput): ClusterView {
  const settings = resolve(input);
  return observedView({ input, settings, observation: observe(input, settings) });
}

export function observedView({
  input,
  settings,
  observation,
}: ObservedCluster & { input: ScheduleInput }): ClusterView {
  const observed = { settings, observation };
  const nodesWithResources = new Set(observation.instances.flatMap(({ active }) => active.map(({ node }) => node)));
  const nodes = observation.nodes.map((node) =>
    nodeView(node, nodesWithResources.has(node.index), input.status.nodes[node.name]),
  );
  const orphans = observation.instances.filter(({ kind }) => kind === "orphan");
  const resources = settings.resources.map((resource) =>
    resource.kind === "clone" ? cloneView(observed, resource, orphans) : replicaView(observed, resource, 0, ""),
  );
  const removed = orphans.filter(({ resource }) => !resource.clone);
  return {
    input,
    ...observed,
    nodes: nodes.sort((a, b) => compareNames(a.name, b.name)),
    resources: [...resources, ...removed.map((orphan) => instanceView(observed, orphan, orphan.historyId))],
  };
}

/** Returns the primitive instances at or below a resource. */
export function instanceViews(resource: ResourceView): readonly InstanceView[] {
  if (resource.kind === "clone") return resource.replicas.flatMap(instanceViews);
  return resource.kind === "group" ? resource.members : [resource];
}

/** Returns the nodes on which any part of a resource is or may be active, sorted by name. */
export function activeNodeNames(resource: ResourceView): NodeName[] {
  return sortedNames(new Set(instanceViews(resource).flatMap(({ on }) => on.map(({ node }) => node))));
}

/** Returns the flags that status displays put in parentheses after an instance. */
export function instanceFlags(instance: InstanceView, on: ActiveView | undefined): string[] {
  const { disabled, targetRole, blocked, maintenance, managed } = instance;
  const flags = {
    UNCLEAN: on?.unclean,
    [`LOCKED to ${instance.lockedTo}`]: instance.lockedTo !== undefined,
    disabled,
    "target-role:Unpromoted": targetRole === "Unpromoted",
    blocked,
    maintenance: maintenance && !blocked,
    unmanaged: !managed && !maintenance && !blocked,
    "failure ignored": on?.failureIgnored,
  };
  return Object.entries(flags).flatMap(([flag, applies]) => (applies ? flag : []));
}

function nodeView(node: ObservedNode, active: boolean, status: NodeStatus | undefined): NodeView {
  const { name, presence, standby, maintenance, shutdown } = node;
  const unclean = presence === "awaited" ? ({ kind: "daemon-lost" } as const) : node.unclean;
  return {
    name,
    state: status?.state ?? "unseen",
    online: presence === "online",
    pending: presence === "pending",
    ...(presence === "awaited" && status?.awaited ? { awaited: status.awaited } : {}),
    ...(unclean ? { unclean: describeUnclean(unclean) } : {}),
    standby,
    standbyOnFail: node.standbyOnFail !== undefined,
    maintenance,
    shutdown,
    statusText: statusText(node, active),
    active,
  };
}

function isLost({ presence, unclean }: ObservedNode): boolean {
  return presence === "awaited" || (presence === "offline" && unclean !== undefined);
}

function statusText(node: ObservedNode, active: boolean): string {
  if (isLost(node)) return "UNCLEAN (offline)";
  if (node.unclean) return "UNCLEAN (online)";
  if (node.presence === "pending") return "pending";
  const mode = node.standby ? "standby" : node.maintenance ? "maintenance" : undefined;
  if (node.presence === "offline") return mode ? `OFFLINE (${mode})` : "OFFLINE";
  if (node.standbyOnFail !== undefined) return "standby (on-fail)";
  return node.standby && active ? "standby (with active resources)" : (mode ?? "online");
}

function cloneView(observed: ObservedCluster, clone: CloneSettings, orphans: readonly ObservedInstance[]): CloneView {
  const { id, child, promotable, unique, managed } = clone;
  const configured = replicaPositions(observed.observation, clone).map((position, number) =>
    replicaView(observed, child, position, `:${number}`),
  );
  const surplus = orphans.filter(({ resource }) => resource.clone === clone);
  const replicas = [...configured, ...surplus.map((orphan) => instanceView(observed, orphan, orphan.historyId))];
  return {
    kind: "clone",
    id,
    child: child.id,
    promotable,
    unique,
    replicas,
    managed,
    disabled: clone.targetRole === "Stopped",
  };
}

/**
 * Returns the replicas' positions in `instancesOf`, by instance number. Anonymous replicas are numbered in node order,
 * active ones first.
 */
function replicaPositions({ nodes, instancesOf }: Observation, clone: CloneSettings): readonly number[] {
  if (clone.unique) return Array.from({ length: clone.cloneMax }, (_, number) => number);
  const isActive = ({ index }: ObservedNode) =>
    primitivesIn(clone).some(({ id }) => instancesOf.get(id)?.[index]?.active.length);
  const active = nodes.filter(isActive);
  const stopped = nodes.filter((node) => !isActive(node)).slice(0, Math.max(0, clone.cloneMax - active.length));
  return [...active, ...stopped].map(({ index }) => index);
}

function replicaView(
  observed: ObservedCluster,
  resource: PrimitiveSettings | GroupSettings,
  position: number,
  suffix: string,
): InstanceView | GroupView {
  const viewOf = ({ id }: PrimitiveSettings) =>
    instanceView(observed, at(observed.observation.instancesOf.get(id) ?? [], position), id + suffix);
  if (resource.kind === "primitive") return viewOf(resource);
  const { id, members, managed, targetRole } = resource;
  return { kind: "group", id: id + suffix, members: members.map(viewOf), managed, disabled: targetRole === "Stopped" };
}

function instanceView(
  { settings, observation: { nodes } }: ObservedCluster,
  instance: ObservedInstance,
  id: string,
): InstanceView {
  const { kind, resource, active, migration } = instance;
  const maintenance = resource.maintenance || active.some(({ node }) => at(nodes, node).maintenance);
  const blocked = instance.blocked || (resource.multipleActive === "block" && active.length > 1 && !migration);
  const managed = resource.orphan ? settings.options["stop-orphan-resources"] : resource.managed;
  const targetRole = parseRole(resource.meta["target-role"] ?? "");
  const probing = instance.probing.find((index) => !active.some(({ node }) => node === index));
  const shown = active.filter(({ node }) => migration?.state !== "running" || node !== migration.target);
  const on = shown.map((activity) => activeView(activity, at(nodes, activity.node)));
  return {
    kind: "primitive",
    id,
    historyId: kind === "anonymous" ? resource.id : instance.historyId,
    agent: resource.agent,
    on: on.sort((a, b) => compareNames(a.node, b.node)),
    ...(probing === undefined ? {} : { pending: { task: "Monitoring", node: at(nodes, probing).name } }),
    managed: managed && !maintenance && !blocked,
    maintenance,
    blocked,
    ...(instance.lockedTo === undefined ? {} : { lockedTo: at(nodes, instance.lockedTo).name }),
    disabled: resource.targetRole === "Stopped",
    ...(targetRole ? { targetRole } : {}),
    orphan: kind === "orphan",
  };
}

const PENDING_TASKS: Readonly<Record<string, PendingTask>> = {
  start: "Starting",
  stop: "Stopping",
  promote: "Promoting",
  demote: "Demoting",
  migrate_to: "Migrating",
  migrate_from: "Migrating",
  monitor: "Monitoring",
};

function activeView({ role, pending, failure, failureIgnored }: Activity, node: ObservedNode): ActiveView {
  const task = PENDING_TASKS[pending ?? ""];
  return {
    node: node.name,
    role,
    ...(task ? { pending: task } : {}),
    failed: failure !== undefined,
    failureIgnored,
    unclean: node.unclean !== undefined || node.presence === "awaited",
  };
}
