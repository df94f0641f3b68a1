/**
 * The cluster's health: a list of problems, and the one-line summary and exit code of `crm_mon -s` (0 OK, 1 WARN, 2
 * CRIT).
 *
 * Unlike Pacemaker's `crm_mon -s`, this also reports failed and stopped resources, proxies without a live backend,
 * unclean nodes, disabled or untested fencing, and constraints that prevent failover. A problem is critical if a
 * service is down or would not be recovered.
 */

import type { LocationConstraint } from "../core/cib/configuration.js";
import { expiryTime } from "../core/cib/constraint-expiry.js";
import { isDegraded } from "../core/cib/operation-result.js";
import type { NodeName } from "../core/model/names.js";
import { type ClusterView, type InstanceView, instanceViews, type ResourceView } from "../core/scheduler/current.js";
import { backendsOn } from "./backends.js";
import { pinsInForce } from "./constraints.js";
import { DEFAULT_DISPLAY } from "./display-options.js";
import { fencingTrust } from "./fencing-readiness.js";
import { failedActions, failureBans } from "./history.js";
import { failedLinks, witnessTrouble } from "./membership.js";
import type { StatusModel } from "./model.js";
import { counted, printable, type Subject } from "./text/lines.js";

export interface Verdict {
  readonly exitCode: 0 | 1 | 2;
  readonly text: string;
}

export interface Trouble {
  readonly critical: boolean;
  readonly text: string;
  readonly about?: Subject;
}

export function simpleStatus(picture: StatusModel): Verdict {
  const troubles = troublesOf(picture);
  if (troubles.length === 0) return { exitCode: 0, text: `CLUSTER OK: ${goodFacts(picture)}` };
  const text = printable(troubles.map((trouble) => trouble.text).join(", "));
  return troubles.some(({ critical }) => critical)
    ? { exitCode: 2, text: `CLUSTER CRIT: ${text}` }
    : { exitCode: 1, text: `CLUSTER WARN: ${text}` };
}

/** Returns all problems, critical ones first. */
export function troublesOf(picture: StatusModel): Trouble[] {
  return [...criticalTroubles(picture), ...warnings(picture)];
}

function criticalTroubles(picture: StatusModel): Trouble[] {
  const { state, view } = picture;
  const instances = view.resources.flatMap(instanceViews);
  const { schedulerError } = state.status;
  const unclean = view.nodes.filter((node) => node.unclean !== undefined);
  const failed = instances.filter(({ on }) => on.some((place) => place.failed));
  const blocked = instances.filter((instance) => instance.blocked);
  const doubled = instances.filter(({ on }) => on.length > 1 && on.every(({ pending }) => pending === undefined));
  return [
    ...(state.quorate ? [] : [{ critical: true, text: `no quorum (${state.quorumNote})` }]),
    ...(schedulerError === undefined ? [] : [{ critical: true, text: `scheduler failed: ${schedulerError}` }]),
    ...unclean.map(({ name }) => aboutNode(`unclean node: ${name}`, name, true)),
    ...failed.map(({ id, historyId }) => aboutResource(`failed resource: ${id}`, historyId, true)),
    ...doubled.map(({ id, historyId, on }) => aboutResource(`active on ${on.length} nodes: ${id}`, historyId, true)),
    ...blocked.map(({ id, historyId }) => aboutResource(`blocked resource: ${id}`, historyId, true)),
    ...stoppedResources(view).filter(({ critical }) => critical),
    ...emptyBackends(picture),
  ];
}

function warnings(picture: StatusModel): Trouble[] {
  const { state, view } = picture;
  const offline = view.nodes.filter((node) => !node.online && node.unclean === undefined);
  return [
    ...(state.dc === undefined ? [plain("No DC")] : []),
    ...offline.map(({ name, pending }) => aboutNode(`${pending ? "pending" : "offline"} node: ${name}`, name)),
    ...(state.faults ?? []).map(({ node, message }) => aboutNode(message, node)),
    ...failedLinks(state).map(({ link, peer }) => aboutNode(`failed link: ${link} to ${peer}`, peer)),
    ...stoppedResources(view).filter(({ critical }) => !critical),
    ...handsTied(picture),
    ...doubts(picture),
    ...state.stalls.map(({ node, lateMs, tokenMs }) =>
      aboutNode(`stalled node: ${node} (${lateMs} ms, token ${tokenMs} ms)`, node),
    ),
  ];
}

/** A stopped fence device is only a warning, because it can still be used for fencing. */
function stoppedResources({ resources }: ClusterView): Trouble[] {
  const isFenceDevice = (resource: ResourceView) =>
    instanceViews(resource).every(({ agent }) => agent.class === "stonith");
  return resources
    .filter(shouldRunAndDoesNot)
    .map((resource) => aboutResource(`stopped resource: ${resource.id}`, resource.id, !isFenceDevice(resource)));
}

/** Reports proxy backends in which every server is down. */
function emptyBackends(picture: StatusModel): Trouble[] {
  const nodesOf = new Map<string, NodeName[]>();
  for (const { name } of picture.view.nodes) {
    const empty = backendsOn(name, picture).filter(({ up, down }) => up === 0 && down > 0);
    for (const { backend } of empty) nodesOf.set(backend, [...(nodesOf.get(backend) ?? []), name]);
  }
  return [...nodesOf].map(([backend, nodes]) =>
    aboutNode(`no server up: ${backend} on ${nodes.join(" ")}`, nodes[0] ?? "", true),
  );
}

/** Reports past failures and settings that restrict recovery. */
function handsTied(picture: StatusModel): Trouble[] {
  const listed = failedActions(picture, DEFAULT_DISPLAY);
  const degraded = listed.filter(({ record }) => isDegraded(record));
  const failures = listed.length - degraded.length;
  const pins = pinsInForce(picture).filter(isForgettable);
  return [
    ...(failures > 0 ? [plain(counted(failures, "failed resource action"))] : []),
    ...degraded.map(({ node, record: { resource } }) =>
      aboutResource(`degraded resource: ${resource} on ${node}`, resource),
    ),
    ...(picture.view.settings.options["maintenance-mode"] ? [plain("maintenance mode: nothing is recovered")] : []),
    ...failureBans(picture).map(({ resource, node }) =>
      aboutResource(`banned resource: ${resource} on ${node}`, resource),
    ),
    ...pins.map(({ resource, node, score }) =>
      aboutResource(`pinned resource: ${resource} ${score < 0 ? "off" : "on"} ${node}`, resource),
    ),
  ];
}

/** Reports fencing or a witness that might not work when needed. */
function doubts(picture: StatusModel): Trouble[] {
  const fencing = fencingTrust(picture);
  const witness = witnessTrouble(picture.state);
  return [
    ...(fencing === undefined || fencing.style === "good" ? [] : [plain(`fencing: ${fencing.text}`)]),
    ...(witness === undefined ? [] : [plain(`witness: ${witness}`)]),
  ];
}

function plain(text: string): Trouble {
  return { critical: false, text };
}

function aboutNode(text: string, id: string, critical = false): Trouble {
  return { critical, text, about: { kind: "node", id } };
}

function aboutResource(text: string, id: string, critical = false): Trouble {
  return { critical, text, about: { kind: "resource", id } };
}

/** A constraint with an expiry time needs no warning. */
function isForgettable(pin: LocationConstraint): boolean {
  return expiryTime(pin) === undefined;
}

/** A clone counts as stopped only if none of its instances is active. */
function shouldRunAndDoesNot(resource: ResourceView): boolean {
  const missing = ({ on, disabled }: InstanceView) => on.length === 0 && !disabled;
  const instances = instanceViews(resource);
  return resource.kind === "clone" ? instances.every(missing) : instances.some(missing);
}

function goodFacts({ view }: StatusModel): string {
  const standby = view.nodes.filter((node) => node.standby).length;
  const maintenance = view.nodes.filter((node) => node.maintenance).length;
  const online = view.nodes.filter((node) => node.online && !node.standby && !node.maintenance).length;
  return [
    `${counted(online, "node")} online`,
    ...(standby > 0 ? [counted(standby, "standby node")] : []),
    ...(maintenance > 0 ? [counted(maintenance, "maintenance node")] : []),
    `${counted(view.resources.flatMap(instanceViews).length, "resource instance")} configured`,
  ].join(", ");
}
