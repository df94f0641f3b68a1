/**
 * The actions offered for a selected node or resource. Each is a `crm` command, so the screen needs no logic for them.
 */

import { isCliConstraint } from "../core/cib/cli-constraints.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { StatusModel } from "../status/model.js";
import { findResource } from "../status/resources.js";
import type { Subject } from "../status/text/lines.js";

/** The arguments of a `crm` command. */
export type CrmCommand = readonly string[];

/** Returns at most nine actions, because each is chosen with a single digit. */
export function availableActions({ kind, id }: Subject, status: StatusModel): CrmCommand[] {
  return kind === "node" ? nodeActions(id, status) : resourceActions(id, status);
}

function nodeActions(name: string, { view }: StatusModel): CrmCommand[] {
  const node = view.nodes.find((candidate) => candidate.name === name);
  if (!node) return [];
  return [
    ...(node.unclean === undefined ? [] : [["node", "clearstate", name]]),
    ["node", node.standby ? "online" : "standby", name],
    ["node", node.maintenance ? "ready" : "maintenance", name],
    ["node", "fence", name],
  ];
}

function resourceActions(id: string, { state, view }: StatusModel): CrmCommand[] {
  const resource = findResource(view.resources, id);
  if (!resource) return [["resource", "cleanup", id]];
  const activeNodes = "on" in resource ? resource.on.map(({ node }) => node) : [];
  const moveTargets = view.nodes.filter(
    ({ name, online, standby }) => online && !standby && !activeNodes.includes(name),
  );
  return [
    ["resource", "cleanup", id],
    ["resource", "restart", id],
    ["resource", resource.disabled ? "start" : "stop", id],
    ["resource", "maintenance", id, hasMaintenance(resource) ? "off" : "on"],
    ...(hasCliConstraint(id, state) ? [["resource", "clear", id]] : []),
    ...(resource.kind === "clone" ? [] : moveTargets.map(({ name }) => ["resource", "move", id, name])),
  ].slice(0, 9);
}

function hasMaintenance(resource: object): boolean {
  return "maintenance" in resource && resource.maintenance === true;
}

function hasCliConstraint(id: string, { revision }: ClusterState): boolean {
  return revision.configuration.constraints.some(
    (constraint) => isCliConstraint(constraint) && constraint.resource === id,
  );
}
