/**
 * The resource list. Each primitive has a line, `* NAME<TAB>(AGENT):<TAB> STATE [NODE] [(FLAGS)]`, indented below its
 * group or clone.
 *
 * Healthy clone instances share one line per role (`Started: [ lb1 lb2 ]`). An instance gets its own line if it has
 * failed, has a pending action, or is managed differently from its clone.
 */

import { formatAgent } from "../../core/cib/configuration.js";
import { compareNames, type NodeName } from "../../core/model/names.js";
import type { Role } from "../../core/model/role.js";
import {
  type ActiveView,
  type CloneView,
  type GroupView,
  type InstanceView,
  instanceFlags,
  instanceViews,
  type ResourceView,
} from "../../core/resources/scheduler/current.js";
import { isUnreachable } from "../cluster/membership.js";
import type { DisplayOptions } from "../display-options.js";
import { filterResources } from "../filter.js";
import type { BaseStatusModel } from "../model.js";
import { displayRole } from "../resources/resources.js";
import { heading, item, type Line, pluralize, type Span, type Style, styled } from "./lines.js";
import { bracketedNodeList, nodeList } from "./node-lines.js";

export function resourceLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  const title = options.inactive ? "Full List of Resources:" : "Active Resources:";
  const shown = filterResources(model, options);
  const lines = resourceListLines(shown, model, options);
  return [
    heading(title),
    ...(lines.length > 0 ? lines : [item(1, options.inactive ? "No resources" : "No active resources")]),
  ];
}

/** Lists stopped and partly stopped resources, which a display grouped by node would otherwise omit. */
export function inactiveLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  const isStopped = (instance: InstanceView) => instance.on.length === 0;
  const shown = filterResources(model, options).filter((resource) => instanceViews(resource).some(isStopped));
  return shown.length > 0 ? [heading("Inactive Resources:"), ...resourceListLines(shown, model, options)] : [];
}

/** Renders one resource with all its children, including stopped ones. */
export function resourceTree(resource: ResourceView, model: BaseStatusModel, options: DisplayOptions): Line[] {
  return resourceItem(resource, 1, model, { ...options, inactive: true });
}

function resourceListLines(
  resources: readonly ResourceView[],
  model: BaseStatusModel,
  options: DisplayOptions,
): Line[] {
  if (!options.brief) return resources.flatMap((resource) => resourceItem(resource, 1, model, options));
  const primitives = resources.filter((resource) => resource.kind === "primitive");
  const nested = resources.filter((resource) => resource.kind !== "primitive");
  return [
    ...briefLines(primitives, 1, options.inactive),
    ...nested.flatMap((resource) => resourceItem(resource, 1, model, options)),
  ];
}

/** Renders `1/2 (AGENT): Active NODE`: per agent and node, the active and the configured number of instances. */
function briefLines(instances: readonly InstanceView[], depth: number, inactive: boolean): Line[] {
  return [...Map.groupBy(instances, ({ agent }) => formatAgent(agent))]
    .sort(([a], [b]) => compareNames(a, b))
    .flatMap(([agent, agentInstances]) => {
      const formatCount = (count: number) => `${count}/${agentInstances.length}\t(${agent}):\tActive`;
      const locations = agentInstances.flatMap(({ on }) => on);
      const byNode = Map.groupBy(locations, ({ node }) => node);
      if (byNode.size === 0) return inactive ? [item(depth, formatCount(0))] : [];
      return [...byNode].map(([node, { length }]) => item(depth, `${formatCount(length)} ${node}`));
    });
}

function resourceItem(resource: ResourceView, depth: number, model: BaseStatusModel, options: DisplayOptions): Line[] {
  if (!options.inactive && isIdle(resource)) return [];
  switch (resource.kind) {
    case "primitive":
      return [instanceLine(resource, depth)];
    case "group":
      return groupLines(resource, depth, options);
    case "clone":
      return cloneLines(resource, depth, model, options);
  }
}

/** Returns whether the resource is stopped, and no action is starting it. Pending probes do not count. */
function isIdle(resource: ResourceView): boolean {
  return instanceViews(resource).every(
    ({ on, pending }) => on.length === 0 && (!pending || pending.task === "Monitoring"),
  );
}

function groupLines(group: GroupView, depth: number, options: DisplayOptions, promotable = false): Line[] {
  const active = group.members.filter((member) => member.on.length > 0);
  const hiddenCount = options.inactive ? 0 : group.members.length - active.length;
  const shown = options.inactive ? group.members : active;
  const inactiveNote = hiddenCount > 0 ? [styled(` (${pluralize(hiddenCount, "member")} inactive)`, "warning")] : [];
  const flags = flagSpans(sharedFlags(group));
  const title = item(depth, "Resource Group: ", group.id, ...flags, ...inactiveNote, ":");
  if (options.brief) return [title, ...briefLines(shown, depth + 1, options.inactive)];
  return [title, ...shown.map((member) => instanceLine(member, depth + 1, promotable))];
}

/** Returns the flags that both groups and clones can have. */
function sharedFlags(resource: GroupView | CloneView): string[] {
  const disabled = resource.disabled ? ["disabled"] : [];
  const instances = instanceViews(resource);
  if (instances.length > 0 && instances.every((instance) => instance.maintenance)) return [...disabled, "maintenance"];
  return resource.managed ? disabled : [...disabled, "unmanaged"];
}

function cloneLines(clone: CloneView, depth: number, model: BaseStatusModel, options: DisplayOptions): Line[] {
  const summarizable = clone.unique || options.detail ? [] : clone.replicas;
  const healthy = summarizable.filter((instance) => canShareLine(instance, clone));
  const stopped = summarizable.filter(isIdle);
  const separate = clone.replicas.filter((instance) => !healthy.includes(instance) && !stopped.includes(instance));
  return [
    item(depth, "Clone Set: ", clone.id, ` [${clone.child}]`, ...flagSpans(cloneFlags(clone)), ":"),
    ...separate.flatMap((instance) => cloneInstanceLines(instance, clone, depth + 1, options)),
    ...roleLines(healthy, clone, depth + 1),
    ...(options.inactive && stopped.length > 0 ? stoppedLines(stopped, clone, depth + 1, model, options) : []),
  ];
}

function cloneFlags(clone: CloneView): string[] {
  return [...(clone.promotable ? ["promotable"] : []), ...(clone.unique ? ["unique"] : []), ...sharedFlags(clone)];
}

/**
 * Returns whether a clone instance is healthy and fully active on one node in one role, so that it can share a line.
 */
function canShareLine(instance: InstanceView | GroupView, clone: CloneView): boolean {
  const members = instanceViews(instance);
  const [first] = members;
  const node = first?.on[0]?.node;
  const role = first?.on[0]?.role;
  return members.every((member) => {
    const [location, ...otherLocations] = member.on;
    const healthy =
      location &&
      !location.pending &&
      !location.failed &&
      !location.failureIgnored &&
      !location.unclean &&
      !member.blocked;
    const matchesClone = member.managed === clone.managed && member.disabled === clone.disabled && !member.orphan;
    return healthy && matchesClone && otherLocations.length === 0 && location.node === node && location.role === role;
  });
}

function cloneInstanceLines(
  instance: InstanceView | GroupView,
  clone: CloneView,
  depth: number,
  options: DisplayOptions,
): Line[] {
  if (!options.inactive && !options.detail && isIdle(instance)) return [];
  if (instance.kind === "group") return groupLines(instance, depth, options, clone.promotable);
  return [instanceLine(instance, depth, clone.promotable)];
}

function roleLines(summarized: readonly (InstanceView | GroupView)[], clone: CloneView, depth: number): Line[] {
  const nodesInRole = (role: Role) =>
    summarized.flatMap((instance) => {
      const location = instanceViews(instance)[0]?.on[0];
      return location && displayRole(location.role, clone.promotable) === role ? [location.node] : [];
    });
  return (["Promoted", "Started", "Unpromoted"] as const).flatMap((role) =>
    nodeList(depth, role, "good", nodesInRole(role)),
  );
}

/** Lists the nodes without an instance of the clone or, if every node has one, the stopped instances. */
function stoppedLines(
  stopped: readonly (InstanceView | GroupView)[],
  clone: CloneView,
  depth: number,
  { view, state }: BaseStatusModel,
  options: DisplayOptions,
): Line[] {
  const occupied = new Set(instanceViews(clone).flatMap((instance) => instance.on.map((location) => location.node)));
  const nodes = view.nodes.map(({ name }) => name).filter((name) => !occupied.has(name));
  if (nodes.length === 0) return stopped.flatMap((instance) => cloneInstanceLines(instance, clone, depth, options));
  // crm_mon keeps Pacemaker's format, which lists an unreachable node as stopped, and has no protection section.
  const unreachable = state && options.sections.has("protection") ? view.nodes.filter(isUnreachable) : [];
  const unknown = nodes.filter((node) => unreachable.some(({ name }) => name === node));
  const known = nodes.filter((node) => !unknown.includes(node));
  const label = clone.disabled ? "Stopped (disabled)" : "Stopped";
  return [...nodeList(depth, label, "warning", known), ...nodeList(depth, "Unknown", "warning", unknown)];
}

/** A line under the heading of `underNode` omits the name of that node. */
function instanceLine(instance: InstanceView, depth: number, promotable = false, underNode?: NodeName): Line {
  const locations = underNode === undefined ? instance.on : instance.on.filter(({ node }) => node === underNode);
  const [activeOn, ...otherLocations] = locations;
  const flags = flagSpans(instanceFlags(instance, locations.find((location) => location.unclean) ?? activeOn));
  const orphan = instance.orphan ? [styled("ORPHANED ", "warning")] : [];
  const prefix = [instance.historyId, `\t(${formatAgent(instance.agent)}):\t `, ...orphan];
  const state = instanceState(instance, locations, promotable);
  if (activeOn === undefined || underNode !== undefined) return item(depth, ...prefix, state, ...flags);
  const nodes = locations.map(({ node }) => node);
  if (otherLocations.length > 0) return item(depth, ...prefix, state, ...flags, " ", bracketedNodeList(nodes));
  return item(depth, ...prefix, state, ` ${activeOn.node}`, ...flags);
}

function instanceState(instance: InstanceView, locations: readonly ActiveView[], promotable: boolean): Span {
  if (locations.length === 0) return stoppedState(instance);
  const promoted = locations.some((location) => location.role === "Promoted");
  if (locations.some((location) => location.failed)) return styled(promoted ? "FAILED Promoted" : "FAILED", "bad");
  const task = locations.find((location) => location.pending && location.pending !== "Monitoring")?.pending;
  if (task) return styled(task, "warning");
  const role = promoted ? "Promoted" : displayRole(locations[0]?.role ?? "Started", promotable);
  return styled(role, locations.length > 1 ? "bad" : "good");
}

function stoppedState({ pending }: InstanceView): Span {
  if (pending && pending.task !== "Monitoring") return styled(`${pending.task} ${pending.node}`, "warning");
  return styled("Stopped", "warning");
}

function flagSpans(flags: readonly string[]): Span[] {
  if (flags.length === 0) return [];
  const style: Style = flags.some((flag) => flag === "UNCLEAN" || flag === "blocked") ? "bad" : "warning";
  return [{ text: " " }, styled(`(${flags.join(", ")})`, style)];
}

/** Lists the resources that are active on a node, for the display grouped by node. */
export function nodeResourceLines(node: NodeName, model: BaseStatusModel, options: DisplayOptions): Line[] {
  const promotableIds = new Set(
    model.view.resources
      .filter((resource) => resource.kind === "clone" && resource.promotable)
      .flatMap(instanceViews)
      .map((instance) => instance.id),
  );
  const instances = filterResources(model, options)
    .flatMap(instanceViews)
    .filter((instance) => instance.on.some((location) => location.node === node))
    .sort((a, b) => compareNames(a.id, b.id));
  if (options.brief) return briefOnNode(instances, node);
  return instances.map((instance) => instanceLine(instance, 3, promotableIds.has(instance.id), node));
}

function briefOnNode(instances: readonly InstanceView[], node: NodeName): Line[] {
  const localInstances = instances.map((instance) => ({
    ...instance,
    on: instance.on.filter((location) => location.node === node),
  }));
  return briefLines(localInstances, 3, false);
}
