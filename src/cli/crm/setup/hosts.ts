/** Checks the nodes before a set-up or a takeover, and inspects the programs that run there outside the cluster. */
import { clusterProperty } from "../../../core/cib/options/registry.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { HOST_QUERIES, HostProgram, HostReport } from "../../../core/protocol/host-tasks.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { CommandError, RequestError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requirePermissionToPlan } from "../../operations/hidden-values.js";
import type { Session } from "../../operations/session.js";

export interface Host extends HostReport {
  readonly node: NodeName;
}

export function refusal(reason: string): CommandError {
  return new CommandError(ExitCode.unsafe, `${reason}; nothing was changed`);
}

export function requireLiveCluster(session: Session): void {
  if (!session.isLive || session.pendingChanges.hasChanges)
    throw usageError("this command changes the live cluster: leave the shadow CIB or commit your changes first");
}

/** Returns the state of the live cluster, if the user may plan a change to it. */
export async function stateForPlanning(session: Session): Promise<ClusterState> {
  requireLiveCluster(session);
  const state = await session.state();
  await requirePermissionToPlan(session, state);
  return state;
}

/**
 * Throws if the cluster or an online node is in maintenance. In maintenance the cluster starts and stops nothing, so
 * neither the steps nor their rollback could finish.
 */
export function refuseMaintenance(state: ClusterState): void {
  if (clusterProperty(state.revision.configuration, "maintenance-mode"))
    throw refusal("the cluster is in maintenance mode: run `crm configure property maintenance-mode=false` first");
  const node = nodeViews(state).find(({ maintenance, online }) => maintenance && online)?.name;
  if (node) throw refusal(`${node} is in maintenance: run \`crm node ready ${shellQuote(node)}\` first`);
}

/**
 * Throws if one of the nodes is in standby. The takeover would stop the proxy on a node in standby, and the cluster
 * would not start it again.
 */
export function refuseStandby(state: ClusterState, nodes: readonly NodeName[]): void {
  const node = nodeViews(state).find(({ name, standby }) => standby && nodes.includes(name))?.name;
  if (node)
    throw refusal(
      `${node} is in standby, so it cannot run the proxy: run \`crm node online ${shellQuote(node)}\` first`,
    );
}

function nodeViews(state: ClusterState) {
  return currentView(inputWithSecrets(state, Date.now())).nodes;
}

export function offlineNodes({ membership, status }: ClusterState): NodeName[] {
  return sortedKeys(membership.nodes).filter((node) => status.nodes[node]?.state !== "member");
}

export async function inspectHost(session: Session, node: NodeName): Promise<Host> {
  return { node, ...(await query<HostReport>(session, node, "report", "")) };
}

/** Returns one line for each command with which a node would start one of these programs again. */
export function describeRestores(hosts: readonly Host[], programs: readonly HostProgram[]): string[] {
  return hosts.flatMap((host) =>
    programs.flatMap((program) => {
      const { restoreCommand } = host.programs[program];
      return restoreCommand ? `${host.node}, to restore ${program}, as root: ${shellLine(restoreCommand)}` : [];
    }),
  );
}

/** Leaves out the nodes that are offline. */
export function inspectHosts(session: Session, state: ClusterState): Promise<Host[]> {
  const nodes = sortedKeys(state.membership.nodes).filter((node) => !offlineNodes(state).includes(node));
  return Promise.all(nodes.map((node) => inspectHost(session, node)));
}

/** Runs a task of core/protocol/host-tasks.ts on the node, and returns its result. */
export async function query<T>(session: Session, node: NodeName, task: (typeof HOST_QUERIES)[number], subject: string) {
  const answer = await session.request({ kind: "inspect-host", node, task, subject }).catch((error) => {
    // Files are read only while a command plans.
    const hasFailed = error instanceof RequestError && error.exitCode === ExitCode.error;
    throw hasFailed && task === "read-files" ? refusal(error.message) : error;
  });
  return JSON.parse(answer) as T;
}
