/**
 * The `--node` and `--resource` filters of a status display. Each takes an object id or a tag.
 *
 * A group or clone is reduced to the matching members or instances. The node filter hides resources that run only on
 * other nodes; stopped resources match every node.
 */

import type { Configuration } from "../core/cib/configuration.js";
import type { NodeView } from "../core/scheduler/current.js";
import { type InstanceView, instanceViews, type ResourceView } from "../core/scheduler/current.js";
import type { DisplayOptions } from "./display-options.js";
import type { ViewPicture } from "./model.js";

export function showsNode(node: string, { state }: ViewPicture, { onlyNode }: DisplayOptions): boolean {
  return onlyNode === undefined || namedBy(onlyNode, state?.revision.configuration).includes(node);
}

export function focusedResources(picture: ViewPicture, options: DisplayOptions): readonly ResourceView[] {
  const { onlyNode, onlyResource } = options;
  const all = picture.view.resources;
  const names = onlyResource === undefined ? undefined : namedBy(onlyResource, picture.state?.revision.configuration);
  const named = names ? all.flatMap((resource) => namedPart(resource, names)) : all;
  if (onlyNode === undefined) return named;
  return named.flatMap((resource) => partOn(resource, (node) => showsNode(node, picture, options)));
}

/** Whether the operation history recorded under `historyId` passes the resource filter. */
export function showsHistory(historyId: string, picture: ViewPicture, options: DisplayOptions): boolean {
  if (options.onlyResource === undefined) return true;
  const { onlyNode: _, ...ofAllNodes } = options;
  const shown = focusedResources(picture, ofAllNodes);
  return shown.flatMap(instanceViews).some((instance) => instance.historyId === historyId);
}

function namedBy(name: string, configuration: Configuration | undefined): readonly string[] {
  return configuration?.tags?.find(({ id }) => id === name)?.members ?? [name];
}

function namedPart(resource: ResourceView, names: readonly string[]): ResourceView[] {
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
      const copies = resource.replicas.flatMap((copy) => namedPart(copy, names)) as typeof resource.replicas;
      return copies.length > 0 ? [{ ...resource, replicas: copies }] : [];
    }
  }
}

function partOn(resource: ResourceView, isShown: (node: string) => boolean): ResourceView[] {
  const instances = instanceViews(resource);
  const isHere = ({ on }: InstanceView) => on.some(({ node }) => isShown(node));
  if (!instances.some(({ on }) => on.length > 0)) return [resource];
  if (!instances.some(isHere)) return [];
  if (resource.kind !== "clone") return [resource];
  return [{ ...resource, replicas: resource.replicas.filter((copy) => instanceViews(copy).some(isHere)) }];
}

export function shownNodes(picture: ViewPicture, options: DisplayOptions): readonly NodeView[] {
  return picture.view.nodes.filter(({ name }) => showsNode(name, picture, options));
}
