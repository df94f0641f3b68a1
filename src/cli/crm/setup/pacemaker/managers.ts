/**
 * The steps that pass running resources between Pacemaker and Quorate (docs/internals/takeover.md).
 *
 * Never: both manage the resources. One leaves maintenance mode only while the other is in it, or is retired.
 * Never: Pacemaker stops outside maintenance mode, because it would stop its resources.
 */

import {
  type KeptPlacement,
  lastingAttributes,
  type PlacementChange,
  withMaintenance,
} from "../../../../core/change/imported-placement.js";
import type { Configuration } from "../../../../core/cib/configuration.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import { type ClusterStatus, NEW_NODE_STATUS } from "../../../../core/cib/status.js";
import { ticketAttributes } from "../../../../core/cib/tickets.js";
import { NOWHERE } from "../../../../core/health/forecast/forecast.js";
import { errorMessage } from "../../../../core/model/invariant.js";
import { formatScore } from "../../../../core/model/score.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import { PACEMAKER_PROGRAMS } from "../../../../core/protocol/host-tasks.js";
import { readCib } from "../../../../formats/cib-xml/reader.js";
import { commandFailed } from "../../../common/command-error.js";
import { documentState } from "../../../operations/backends/file-state.js";
import { PacemakerNotConnected } from "../../../operations/pacemaker.js";
import type { Session } from "../../../operations/session.js";
import { describeLocation, placementOf } from "../../configure/import-placement.js";
import { type Host, inspectHosts, offlineNodes, refusal, requireLiveCluster } from "../hosts.js";
import type { Steps } from "../steps.js";
import type { PacemakerTools } from "../surroundings.js";

export const RETURN_COMMAND = "crm setup to-pacemaker";

export type Manager = "Pacemaker" | "Quorate";

/** The commands that end maintenance mode. With its path, Pacemaker's tool is not mistaken for Quorate's. */
export const RESUME_COMMANDS: Readonly<Record<Manager, string>> = {
  Pacemaker: "/usr/sbin/crm_attribute --name=maintenance-mode --delete",
  Quorate: "crm maintenance off",
};

/** Throws CommandError unless all nodes are online, because an absent one would be fenced by the new manager. */
export async function inspectCluster(session: Session, pacemaker: PacemakerTools) {
  requireLiveCluster(session);
  const state = await session.state();
  const [offline] = offlineNodes(state);
  if (offline) throw refusal(`${offline} is offline: run \`crm cluster start\` on it`);
  if (!pacemaker.isInstalled()) throw refusal("Pacemaker's tools are not installed on this node");
  return { state, hosts: await inspectHosts(session, state) };
}

export function isRetired({ programs }: Host): boolean {
  return PACEMAKER_PROGRAMS.some((program) => programs[program].retiredCommand);
}

/** Throws CommandError if Pacemaker does not answer. */
export function queryPacemaker(pacemaker: PacemakerTools): { readonly xml: string; readonly state: ClusterState } {
  const xml = pacemaker.run(["cibadmin", "--query"]);
  return { xml, state: documentState(readCib(xml, "")) };
}

export function waitForPacemaker(pacemaker: PacemakerTools): void {
  pacemaker.run(["crm_resource", "--wait", "--timeout=60s"]);
}

/**
 * Turns Pacemaker's maintenance mode on or off, and waits until it is idle. A manager that has resumed may stay busy
 * for long. That is no failure, since a rollback would interrupt its work.
 */
export function setPacemakerMaintenance({ session, surroundings }: Steps, isOn: boolean): void {
  const { pacemaker } = surroundings;
  const change = isOn ? "--update=true" : "--delete";
  pacemaker.run(["crm_attribute", "--type=crm_config", "--name=maintenance-mode", change]);
  try {
    waitForPacemaker(pacemaker);
  } catch (error) {
    if (isOn) throw error;
    session.warn(errorMessage(error));
  }
}

/** Waits like `setPacemakerMaintenance`. */
export async function setQuorateMaintenance(steps: Steps, isOn: boolean): Promise<ClusterState> {
  await steps.configure((current) => withMaintenance(current, isOn));
  return steps.settle().catch((error: unknown) => {
    if (isOn) throw error;
    steps.session.warn(errorMessage(error));
    return steps.session.state();
  });
}

/** Throws CommandError unless the property alone decides whether the cluster is in maintenance mode. */
export function requirePlainMaintenance({ properties }: Configuration): void {
  if (properties.some(({ rule, values }) => rule && "maintenance-mode" in values))
    throw refusal("a rule decides about maintenance-mode, so Pacemaker might stop the resources: remove that setting");
}

export function isInMaintenance({ revision }: ClusterState): boolean {
  return clusterProperty(revision.configuration, "maintenance-mode");
}

/** Throws CommandError unless Pacemaker confirms that it is in maintenance mode. */
export function requirePausedPacemaker(pacemaker: PacemakerTools): void {
  const { state } = queryPacemaker(pacemaker);
  if (!isInMaintenance(state)) throw commandFailed("something has ended Pacemaker's maintenance mode");
}

/** Retires Pacemaker on the nodes that are online, and lets Quorate manage the resources. */
export async function fallBackToQuorate(steps: Steps, staysInMaintenance: boolean): Promise<void> {
  const { session, surroundings } = steps;
  try {
    requirePausedPacemaker(surroundings.pacemaker);
  } catch (error) {
    // A Pacemaker that has not started, or has stopped, manages nothing. Any other failure leaves that open.
    if (!(error instanceof PacemakerNotConnected)) throw error;
  }
  const state = await session.state();
  for (const node of offlineNodes(state))
    session.warn(`${node} is offline: stop and disable pacemaker and corosync on that node`);
  try {
    await retirePacemaker(steps, await inspectHosts(session, state));
  } finally {
    // Pacemaker is in maintenance mode, so Quorate can resume even if it does not stop.
    await setQuorateMaintenance(steps, staysInMaintenance);
  }
}

/**
 * Retires Pacemaker and then corosync on the hosts. corosync stays on every node until Pacemaker has left all of them,
 * so that no node seems lost.
 */
export async function retirePacemaker(steps: Steps, hosts: readonly Host[]): Promise<void> {
  for (const program of PACEMAKER_PROGRAMS) {
    const nodes = hosts.flatMap(({ node, programs }) => (programs[program].restoreCommand ? node : []));
    await steps.changeHosts(nodes, "retire", program);
  }
}

/** Replaces Quorate's transient attributes, such as promotion scores, and its tickets. */
export async function loadStatus(steps: Steps, source: Pick<ClusterStatus, "nodes" | "tickets">): Promise<void> {
  const { status } = await steps.session.state();
  for (const [node, present] of Object.entries(status.nodes)) {
    const set = lastingAttributes(source.nodes[node] ?? NEW_NODE_STATUS);
    const remove = Object.keys(lastingAttributes(present)).filter((name) => !Object.hasOwn(set, name));
    await steps.request({ kind: "set-status-attributes", node, set, remove });
  }
  for (const ticket of Object.keys(status.tickets ?? {}))
    await steps.request({ kind: "change-ticket", ticket, set: {}, remove: [], cleanup: true });
  for (const [ticket, state] of Object.entries(source.tickets ?? {}))
    await steps.request({ kind: "change-ticket", ticket, set: ticketAttributes(state), remove: [] });
}

/** Removes the resources from Quorate without stopping them. `configuration` has none. A failure is only a warning. */
export async function releaseResources(steps: Steps, configuration: Configuration) {
  try {
    await steps.configure(() => withMaintenance(configuration, true));
    await steps.settle();
    await steps.request({ kind: "refresh" });
    const state = await steps.settle((each) => [...placementOf(each).keys()].map((id) => `it still tracks ${id}`)[0]);
    // An absent node remembers its resources, and would stop them as deleted ones when it returns.
    const [offline] = offlineNodes(state);
    if (offline) throw commandFailed(`${offline} is offline`);
    await loadStatus(steps, { nodes: {} });
    await steps.configure(() => configuration);
  } catch (error) {
    const remedy = `Do not end its maintenance mode. When all nodes are online, run: ${RETURN_COMMAND}`;
    steps.session.warn(`Quorate may not have forgotten the resources: ${errorMessage(error)}. ${remedy}`);
  }
}

/** Describes the first resource that no longer runs on a node, or in a role, that it had `before`. */
export function findDisplaced(before: ClusterState, after: ClusterState, manager: Manager): string | undefined {
  const placement = placementOf(after);
  for (const [id, was] of placementOf(before)) {
    const is = placement.get(id) ?? NOWHERE;
    if (was.active.some((node) => !is.active.includes(node)) || was.serving.some((node) => !is.serving.includes(node)))
      return `${id} was ${describeLocation(was)}, but ${manager} finds it ${describeLocation(is)}`;
  }
  return undefined;
}

export function describeInterruptions(manager: Manager, changes: readonly PlacementChange[]): string {
  const list = changes.map(({ operation, resource, node }) => `${operation} ${resource} on ${node}`).join(", ");
  return `${manager} would ${list}: repair that, or accept it with --allow-moves`;
}

export function formatPin(pin: KeptPlacement["pins"][number]): string {
  if (pin.kind === "meta") return `meta ${pin.name}=${pin.value} on ${pin.resource}`;
  return `location ${pin.id} ${pin.resource}${pin.role ? ` role=${pin.role}` : ""} ${formatScore(pin.score)}: ${pin.node}`;
}

/** Continues a clause that names the manager. */
export function describeMaintenance(manager: Manager, isOn: boolean): string {
  return isOn ? `, and is still in maintenance mode (to end it, run: ${RESUME_COMMANDS[manager]})` : "";
}

export function describeResult(manager: Manager, state: ClusterState): string[] {
  return [
    `${manager} has the resources${describeMaintenance(manager, isInMaintenance(state))}:`,
    ...[...placementOf(state)].map(([id, location]) => `  ${id} is ${describeLocation(location)}`),
  ];
}
