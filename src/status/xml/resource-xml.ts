/** The XML elements for primitives, groups and clones. */

import { formatAgent } from "../../core/cib/configuration.js";
import { type GroupView, type InstanceView, instanceViews, type ResourceView } from "../../core/scheduler/current.js";
import type { XmlElement } from "../../formats/xml/element.js";
import { element } from "../../formats/xml/element.js";
import { nodeId } from "../membership.js";
import type { StatusModel } from "../model.js";
import { shownRole } from "../resources.js";

export function resourcesXml(resources: readonly ResourceView[], picture: StatusModel): XmlElement {
  return element(
    "resources",
    {},
    resources.map((resource) => resourceXml(resource, picture)),
  );
}

function resourceXml(resource: ResourceView, picture: StatusModel, promotable = false): XmlElement {
  if (resource.kind === "primitive") return instanceXml(resource, picture, promotable);
  if (resource.kind === "group") return groupXml(resource, picture, promotable);
  const { id, promotable: multi_state, unique, managed, disabled } = resource;
  const copies = resource.replicas.map((copy) => resourceXml(copy, picture, multi_state));
  return element("clone", { id, multi_state, unique, managed, disabled, ...failureOf(resource) }, copies);
}

function groupXml({ id, members, managed, disabled }: GroupView, picture: StatusModel, promotable: boolean) {
  const parts = members.map((member) => instanceXml(member, picture, promotable));
  return element("group", { id, number_resources: members.length, managed, disabled }, parts);
}

function instanceXml(instance: InstanceView, { state }: StatusModel, promotable: boolean): XmlElement {
  const { on, targetRole } = instance;
  const unsure = new Set(on.flatMap((place) => (place.unclean ? [place.node] : [])));
  const places = on.map(({ node }) =>
    element("node", { name: node, id: nodeId(node, state.layout), cached: !unsure.has(node) }),
  );
  return element(
    "resource",
    {
      id: instance.historyId,
      resource_agent: formatAgent(instance.agent),
      role: roleOf(instance, promotable),
      target_role: targetRole,
      active: on.length > 0,
      orphaned: instance.orphan,
      blocked: instance.blocked,
      managed: instance.managed,
      ...failureOf(instance),
      nodes_running_on: on.length,
      pending: on[0]?.pending === "Monitoring" ? "Monitoring" : undefined,
    },
    places,
  );
}

/** A pending action, such as `Starting`, is reported in place of the role. */
function roleOf({ on: [main] }: InstanceView, promotable: boolean): string {
  if (main === undefined) return "Stopped";
  if (main.pending !== undefined && main.pending !== "Monitoring") return main.pending;
  return shownRole(main.role, promotable);
}

function failureOf(resource: ResourceView) {
  const places = instanceViews(resource).flatMap(({ on }) => on);
  return {
    failed: places.some(({ failed }) => failed),
    failure_ignored: places.some(({ failureIgnored }) => failureIgnored),
  };
}
