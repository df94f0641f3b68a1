/**
 * The `--node` and `--resource` filters of a status display. Each takes an object id or a tag.
 *
 * A group or clone is reduced to the matching members or instances. The node filter hides resources that run only on
 * other nodes; stopped resources match every node.
 */

import type { Configuration } from "../core/cib/configuration.js";
import { expandResourceName } from "../core/cib/setups/resource-names.js";
import {
  type InstanceView,
  instanceViews,
  type NodeView,
  type ResourceView,
} from "../core/resources/scheduler/current.js";
import type { DisplayOptions } from "./display-options.js";
import type { BaseStatusModel } from "./model.js";

export function isNodeShown(node: string, { state }: BaseStatusModel, { onlyNode }: DisplayOptions): boolean {
  return onlyNode === undefined || expandTag(onlyNode, state?.revision.configuration).includes(node);
}

export function filterResources(model: BaseStatusModel, options: DisplayOptions): readonly ResourceView[] {
  const { onlyNode, onlyResource } = options;
  const resources = model.view.resources;
  const names =
    onlyResource === undefined ? undefined : expandResourceFilter(onlyResource, model.state?.revision.configuration);
  const matchingName = names ? resources.flatMap((resource) => filterByName(resource, names)) : resources;
  if (onlyNode === undefined) return matchingName;
  return matchingName.flatMap((resource) => filterByNode(resource, (node) => isNodeShown(node, model, options)));
}

/** Returns whether the operation history recorded under `historyId` passes the resource filter. */
export function isHistoryShown(historyId: string, model: BaseStatusModel, options: DisplayOptions): boolean {
  if (options.onlyResource === undefined) return true;
  const shown = filterResources(model, { ...options, onlyNode: undefined });
  return shown.flatMap(instanceViews).some((instance) => instance.historyId === historyId);
}

/** Returns whether a fact about a resource on a node passes both filters. A fact about a whole node has no resource. */
export function isShown(fact: { node: string; resource: string }, model: BaseStatusModel, options: DisplayOptions) {
  return isNodeShown(fact.node, model, options) && (!fact.resource || isHistoryShown(fact.resource, model, options));
}

function expandResourceFilter(word: string, configuration: Configuration | undefined): readonly string[] {
  if (!configuration) return [word];
  return expandTag(word, configuration).flatMap((name) => expandResourceName(configuration, name, "all"));
}

function expandTag(name: string, configuration: Configuration | undefined): readonly string[] {
  return configuration?.tags?.find(({ id }) => id === name)?.members ?? [name];
}

function filterByName(resource: ResourceView, names: readonly string[]): ResourceView[] {
  if (names.includes(resource.id)) return [resource];
  switch (resource.kind) {
    case "primitive":
      return names.includes(resource.historyId) ? [resource] : [];
    case "group": {
      const members = resource.members.filter(({ id, historyId }) => names.includes(id) || names.includes(historyId));
      return members.length > 0 ? [{ ...resource, members }] : [];
    }
    case "clone": {
      if (names.includes(resource.child)) return [resource];
      const replicas = resource.replicas.flatMap((replica) => filterByName(replica, names)) as typeof resource.replicas;
      return replicas.length > 0 ? [{ ...resource, replicas }] : [];
    }
  }
}

function filterByNode(resource: ResourceView, isWanted: (node: string) => boolean): ResourceView[] {
  const instances = instanceViews(resource);
  const runsOnShownNode = ({ on }: InstanceView) => on.some(({ node }) => isWanted(node));
  if (!instances.some(({ on }) => on.length > 0)) return [resource];
  if (!instances.some(runsOnShownNode)) return [];
  if (resource.kind !== "clone") return [resource];
  return [
    { ...resource, replicas: resource.replicas.filter((replica) => instanceViews(replica).some(runsOnShownNode)) },
  ];
}

export function filterNodes(model: BaseStatusModel, options: DisplayOptions): readonly NodeView[] {
  return model.view.nodes.filter(({ name }) => isNodeShown(name, model, options));
}
