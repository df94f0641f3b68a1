/** The XML elements for primitives, groups and clones. */

import { formatAgent } from "../../core/cib/configuration.js";
import {
  type GroupView,
  type InstanceView,
  instanceViews,
  type ResourceView,
} from "../../core/resources/scheduler/current.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { nodeId } from "../cluster/membership.js";
import type { StatusModel } from "../model.js";
import { displayRole } from "../resources/resources.js";

export function resourcesXml(resources: readonly ResourceView[], model: StatusModel): XmlElement {
  const children = resources.map((resource) => resourceXml(resource, model));
  return element("resources", {}, children);
}

function resourceXml(resource: ResourceView, model: StatusModel, promotable = false): XmlElement {
  if (resource.kind === "primitive") return instanceXml(resource, model, promotable);
  if (resource.kind === "group") return groupXml(resource, model, promotable);
  const { id, promotable: isPromotable, unique, managed, disabled } = resource;
  const replicas = resource.replicas.map((replica) => resourceXml(replica, model, isPromotable));
  return element(
    "clone",
    { id, multi_state: isPromotable, unique, managed, disabled, ...failureAttributes(resource) },
    replicas,
  );
}

function groupXml({ id, members, managed, disabled }: GroupView, model: StatusModel, promotable: boolean) {
  const children = members.map((member) => instanceXml(member, model, promotable));
  return element("group", { id, number_resources: members.length, managed, disabled }, children);
}

function instanceXml(instance: InstanceView, { state }: StatusModel, promotable: boolean): XmlElement {
  const { on, targetRole } = instance;
  const locations = on.map(({ node, unclean }) =>
    element("node", { name: node, id: nodeId(node, state.membership), cached: !unclean }),
  );
  return element(
    "resource",
    {
      id: instance.historyId,
      resource_agent: formatAgent(instance.agent),
      role: roleAttribute(instance, promotable),
      target_role: targetRole,
      active: on.length > 0,
      orphaned: instance.orphan,
      blocked: instance.blocked,
      managed: instance.managed,
      ...failureAttributes(instance),
      nodes_running_on: on.length,
      locked_to: instance.lockedTo,
      pending: on[0]?.pending === "Monitoring" ? "Monitoring" : undefined,
    },
    locations,
  );
}

/**
 * Returns the `role` attribute of an instance. A pending action, such as `Starting`, is reported in place of the role.
 */
function roleAttribute({ on: [location] }: InstanceView, promotable: boolean): string {
  if (location === undefined) return "Stopped";
  if (location.pending !== undefined && location.pending !== "Monitoring") return location.pending;
  return displayRole(location.role, promotable);
}

function failureAttributes(resource: ResourceView) {
  const locations = instanceViews(resource).flatMap(({ on }) => on);
  return {
    failed: locations.some(({ failed }) => failed),
    failure_ignored: locations.some(({ failureIgnored }) => failureIgnored),
  };
}
