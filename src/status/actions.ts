/** The `crm` commands that apply to a node or resource in its current state. The dashboard and crm_mon offer them. */
import { isCliConstraint } from "../core/cib/constraints/cli-constraints.js";
import { expandResourceName, setupNamed } from "../core/cib/setups/resource-names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { StatusModel } from "./model.js";
import { findResource } from "./resources/resources.js";

export interface Action {
  readonly description: string;
  /** The arguments of `crm`. */
  readonly args: readonly string[];
}

function action(description: string, ...args: string[]): Action {
  return { description, args };
}

export function nodeActions(name: string, { view }: StatusModel): Action[] {
  const node = view.nodes.find((candidate) => candidate.name === name);
  if (!node) return [];
  const confirm = action("Confirm that it is off. Check first: if not, data can be lost", "node", "clearstate", name);
  return [
    ...(node.unclean === undefined ? [] : [confirm]),
    node.standby
      ? action("Let it run resources again", "node", "online", name)
      : action("Move all resources away", "node", "standby", name),
    node.maintenance
      ? action("Manage its resources again", "node", "ready", name)
      : action("Leave its resources running, but stop managing them", "node", "maintenance", name),
    action("Fence it", "node", "fence", name),
  ];
}

/** `id` may be the name of a set-up. Its actions apply to the whole service, and depend on the state of its address. */
export function resourceActions(id: string, { state, view }: StatusModel): Action[] {
  const [leader = id] = expandResourceName(state.revision.configuration, id, "leader");
  const resource = findResource(view.resources, leader);
  const cleanup = action("Clear its failures", "resource", "cleanup", id);
  if (!resource) return [cleanup];
  const instances = resource.kind === "group" ? resource.members : resource.kind === "clone" ? [] : [resource];
  const activeNodes = instances.flatMap(({ on }) => on.map(({ node }) => node));
  const targets = view.nodes.filter(({ name, online, standby }) => online && !standby && !activeNodes.includes(name));
  const moves = targets.map(({ name }) => action(`Move it to ${name}`, "resource", "move", id, name));
  return [
    cleanup,
    action("Restart it", "resource", "restart", id),
    resource.disabled ? action("Start it", "resource", "start", id) : action("Stop it", "resource", "stop", id),
    "maintenance" in resource && resource.maintenance
      ? action("Manage it again", "resource", "maintenance", id, "off")
      : action("Leave it as it is, and stop managing it", "resource", "maintenance", id, "on"),
    ...(hasCliConstraint(id, state) ? [action("Remove its bans and preferences", "resource", "clear", id)] : []),
    ...(resource.kind === "clone" ? [] : moves),
  ];
}

function hasCliConstraint(id: string, { revision }: ClusterState): boolean {
  const ids = setupNamed(revision.configuration, id)?.resources.map((part) => part.id) ?? [id];
  return revision.configuration.constraints.some(
    (constraint) => isCliConstraint(constraint) && ids.includes(constraint.resource),
  );
}
