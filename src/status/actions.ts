/**
 * The `crm` commands that apply to a node or resource in its current state. The dashboard and crm_mon offer them. A
 * command that the DC or the prediction of its impact would refuse is left out.
 */
import { predictImpact } from "../core/change/predict.js";
import { isCliConstraint } from "../core/cib/constraints/cli-constraints.js";
import { expandResourceName, setupNamed } from "../core/cib/setups/resource-names.js";
import { inputWithSecrets } from "../core/client/scheduler-input.js";
import { unlessThrown } from "../core/model/invariant.js";
import type { ClusterState, Request } from "../core/protocol/client-api.js";
import { isAvailabilityMode } from "../core/resources/fencing/availability-mode.js";
import { checkMove } from "../core/resources/planner/move-check.js";
import { holdersOf, resolveMove } from "../core/resources/scheduler/move-request.js";
import { findFencingObstacle, findRestartObstacle } from "../core/resources/scheduler/request-obstacles.js";
import { isUnreachable } from "./cluster/membership.js";
import type { StatusModel } from "./model.js";
import { findResource } from "./resources/resources.js";

/** Each target takes several runs of the scheduler. */
const MAX_MOVES = 4;

export interface Action {
  readonly description: string;
  /** The arguments of `crm`. */
  readonly args: readonly string[];
}

function action(description: string, ...args: string[]): Action {
  return { description, args };
}

export function nodeActions(name: string, model: StatusModel): Action[] {
  const { view } = model;
  const node = view.nodes.find((candidate) => candidate.name === name);
  if (!node) return [];
  const members = view.nodes.flatMap((each) => (each.state === "member" ? each.name : []));
  const confirm = action("Confirm that it is off. Check first: if not, data can be lost", "node", "clearstate", name);
  const standby: Request = { kind: "set-status-attributes", node: name, set: { standby: "on" }, remove: [] };
  const mayEnterStandby = !node.standby && isAccepted(model, standby);
  const mayFence = !findFencingObstacle(view.input, name, members) && isAccepted(model, { kind: "fence", node: name });
  const edits = [
    ...(node.standby ? [action("Let it run resources again", "node", "online", name)] : []),
    ...(mayEnterStandby ? [action("Move all resources away", "node", "standby", name)] : []),
    node.maintenance
      ? action("Manage its resources again", "node", "ready", name)
      : action("Leave its resources running, but stop managing them", "node", "maintenance", name),
  ];
  return [
    ...(node.unclean === undefined || members.includes(name) ? [] : [confirm]),
    ...(acceptsEdits(model) ? edits : []),
    ...(mayFence ? [action("Fence it", "node", "fence", name)] : []),
  ];
}

/** `id` may be the name of a set-up. Its actions apply to the whole service, and depend on the state of its address. */
export function resourceActions(id: string, model: StatusModel): Action[] {
  const { state, view } = model;
  const [leader = id] = expandResourceName(state.revision.configuration, id, "leader");
  const resource = findResource(view.resources, leader);
  const cleanup = action("Clear its failures", "resource", "cleanup", id);
  if (!resource) return [cleanup];
  const mayRestart = expandResourceName(state.revision.configuration, id, "restart").every(
    (part) => holdersOf(view, part).length > 0 && !findRestartObstacle(view, part),
  );
  const edits = [
    resource.disabled ? action("Start it", "resource", "start", id) : action("Stop it", "resource", "stop", id),
    "maintenance" in resource && resource.maintenance
      ? action("Manage it again", "resource", "maintenance", id, "off")
      : action("Leave it as it is, and stop managing it", "resource", "maintenance", id, "on"),
    ...(hasCliConstraint(id, state) ? [action("Remove its bans and preferences", "resource", "clear", id)] : []),
  ];
  const targets = view.nodes.values().filter(({ name, online }) => online && mayMove(model, leader, name));
  return [
    cleanup,
    ...(mayRestart ? [action("Restart it", "resource", "restart", id)] : []),
    ...(acceptsEdits(model) ? edits : []),
    ...targets.take(MAX_MOVES).map(({ name }) => action(`Move it to ${name}`, "resource", "move", id, name)),
  ];
}

function mayMove(model: StatusModel, resource: string, to: string): boolean {
  const move = resolveMove(model.view, { kind: "move", resource, to });
  if (move.kind === "refused") return false;
  const isPossible = unlessThrown(() => !checkMove(inputWithSecrets(model.state, model.now), move));
  return isPossible === true && isAccepted(model, move);
}

/** Returns whether `crm` would neither ask for `--force`, nor warn that clients get a worse node. */
function isAccepted({ state, now }: StatusModel, request: Request): boolean {
  const impact = unlessThrown(() => predictImpact(state, [request], [], now)) ?? [];
  const isWorse = request.kind === "move" && impact.some(({ kind }) => kind === "worse-node");
  return !isWorse && impact.every(({ severity }) => severity !== "dangerous");
}

/** Returns whether the configuration can be changed. A pair that fences must first know that its other node is off. */
function acceptsEdits({ state: { revision, membership, quorate }, view }: StatusModel): boolean {
  if (isAvailabilityMode(revision.configuration, membership)) return true;
  return quorate && !(membership.quorum.twoNode && view.nodes.some(isUnreachable));
}

function hasCliConstraint(id: string, { revision }: ClusterState): boolean {
  const ids = setupNamed(revision.configuration, id)?.resources.map((part) => part.id) ?? [id];
  return revision.configuration.constraints.some(
    (constraint) => isCliConstraint(constraint) && ids.includes(constraint.resource),
  );
}
