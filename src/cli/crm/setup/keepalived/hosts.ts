/** Inspects and changes the programs that run outside the cluster on each node (core/protocol/host-tasks.ts). */
import { posix } from "node:path";
import { configurationPaths } from "../../../../agents/host-programs.js";
import { buildSchedulerInput } from "../../../../client/scheduler-input.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import { type NodeName, sortedKeys } from "../../../../core/model/names.js";
import { shellLine } from "../../../../core/model/shell.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import type { HOST_QUERIES, HostProgram, HostReport } from "../../../../core/protocol/host-tasks.js";
import { currentView } from "../../../../core/scheduler/current.js";
import { formatProblem } from "../../../../formats/common/problem.js";
import type { TextFile } from "../../../../formats/keepalived/statements.js";
import type { ImportContext, ImportedCluster } from "../../../../formats/keepalived/translation.js";
import { importKeepalived } from "../../../../formats/keepalived/translation.js";
import { CommandError, RequestError, usageError } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { ALERT_AGENTS } from "../../../common/installation.js";
import type { Session } from "../../../operations/session.js";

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

/** In maintenance the cluster starts and stops nothing, so neither the steps nor their rollback could finish. */
export function refuseMaintenance(state: ClusterState): void {
  if (clusterProperty(state.revision.configuration, "maintenance-mode"))
    throw refusal("the cluster is in maintenance mode: run `crm configure property maintenance-mode=false` first");
  const node = nodeViews(state).find(({ maintenance, online }) => maintenance && online)?.name;
  if (node) throw refusal(`${node} is in maintenance: run \`crm node ready ${node}\` first`);
}

/** The takeover would stop the proxy on a node in standby, and the cluster would not start it again. */
export function refuseStandby(state: ClusterState, nodes: readonly NodeName[]): void {
  const node = nodeViews(state).find(({ name, standby }) => standby && nodes.includes(name))?.name;
  if (node) throw refusal(`${node} is in standby, so it cannot run the proxy: run \`crm node online ${node}\` first`);
}

function nodeViews(state: ClusterState) {
  return currentView(buildSchedulerInput(state, Date.now())).nodes;
}

export function offlineNodes({ membership, status }: ClusterState): NodeName[] {
  return sortedKeys(membership.nodes).filter((node) => status.nodes[node]?.state !== "member");
}

export async function inspectHost(session: Session, node: NodeName): Promise<Host> {
  return { node, ...(await query<HostReport>(session, node, "report", "")) };
}

/** One line for each command with which a node would start one of these programs again. */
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

/**
 * Imports the configuration that keepalived runs, or ran, with on each host. A file is named `NODE:PATH`. Throws
 * CommandError if a file is missing or invalid.
 *
 * The import cannot wait for a file, so it is repeated until it asks for none that has not been fetched.
 */
export async function importFromHosts(
  session: Session,
  hosts: readonly Host[],
  options: Pick<ImportContext, "proxy" | "needsMajority">,
): Promise<ImportedCluster> {
  const files = await Promise.all(hosts.map((host) => readMainFile(session, host)));
  const answers = new Map<string, unknown>();
  const missing = new Map<string, () => Promise<unknown>>();
  const lookUp = <T>(node: NodeName, task: "read-files" | "read-script", subject: string) => {
    const key = `${node} ${task} ${subject}`;
    if (!answers.has(key)) missing.set(key, () => query(session, node, task, subject));
    return (answers.get(key) ?? undefined) as T | undefined;
  };
  const include = (pattern: string, includingFile: string) => {
    const [node, path] = splitName(includingFile);
    const found = lookUp<TextFile[]>(node, "read-files", posix.resolve(posix.dirname(path), pattern));
    return (found ?? []).map(({ file, text }) => ({ file: `${node}:${file}`, text }));
  };
  const readScript = (command: string, file: string) => lookUp<string>(splitName(file)[0], "read-script", command);
  for (;;) {
    const imported = importKeepalived(files, { include, readScript, alertAgents: ALERT_AGENTS, ...options });
    if (missing.size === 0 && imported.problems.length > 0)
      throw new CommandError(ExitCode.invalidConfiguration, imported.problems.map(formatProblem).join("\n"));
    if (missing.size === 0) return imported;
    for (const [key, fetch] of missing) answers.set(key, await fetch());
    missing.clear();
  }
}

/** Undefined if the node has no such text file. */
async function readHostFile(session: Session, node: NodeName, path: string): Promise<string | undefined> {
  return (await query<TextFile[]>(session, node, "read-files", path))[0]?.text;
}

/** The node's addresses, among those given, for which another machine answers too. */
export function findDuplicates(session: Session, node: NodeName, addresses: readonly string[]): Promise<string[]> {
  return query(session, node, "find-duplicates", addresses.join(" "));
}

async function readMainFile(session: Session, { node, programs: { keepalived } }: Host) {
  const path = configurationPaths("keepalived", keepalived.commands[0] ?? keepalived.retiredCommand ?? []).at(-1) ?? "";
  if (!path.startsWith("/")) throw refusal(`keepalived on ${node} reads ${path}: start it with an absolute path`);
  const text = await readHostFile(session, node, path);
  if (text === undefined) throw refusal(`cannot read keepalived's configuration ${path} on ${node}`);
  return { node, file: `${node}:${path}`, text };
}

function splitName(name: string): readonly [node: NodeName, path: string] {
  const colon = name.indexOf(":");
  return [name.slice(0, colon), name.slice(colon + 1)];
}

async function query<T>(session: Session, node: NodeName, task: (typeof HOST_QUERIES)[number], subject: string) {
  const answer = await session.request({ kind: "inspect-host", node, task, subject }).catch((error) => {
    // Files are read only while a command plans.
    const hasFailed = error instanceof RequestError && error.exitCode === ExitCode.error;
    throw hasFailed && task === "read-files" ? refusal(error.message) : error;
  });
  return JSON.parse(answer) as T;
}
