/** Checks and commits a change to the overrides of backend servers. */

import { isDeepStrictEqual } from "node:util";
import {
  formatServerStates,
  haproxyResources,
  type ServerOverride,
  withServerStates,
} from "../../../core/cib/health/server-states.js";
import { parseDuration } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { describeSuspension, unmonitoredNodes } from "../../../core/resources/scheduler/suspension.js";
import { mayRunResources } from "../../../status/cluster/two-node.js";
import { type BackendServer, backendServers, serverName } from "../../../status/health/backends.js";
import { buildStatusModel, type StatusModel } from "../../../status/model.js";
import { CommandError, commandFailed, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity, type PolledState } from "../../operations/activity.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import { PendingChanges } from "../../operations/pending-changes.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { findServers, NO_QUORUM_HINT, readProxies } from "./selection.js";

/** How often a change is checked and submitted again after a concurrent one. */
const MAX_ATTEMPTS = 10;

type Change = (server: BackendServer) => ServerOverride;

/** Gives each named server the override that `change` returns, in one revision. */
export async function changeServers(call: Invocation, names: readonly string[], change: Change): Promise<void> {
  const { session } = call;
  const timeoutMs = readTimeout(call);
  const targets = await retryOnConflict(() => commitChange(call, names, change));
  if (session.options.wait && session.isLive) await waitForServers(session, targets, timeoutMs);
}

/** Returns the result of `commit`, which is repeated if another change has come first. */
export async function retryOnConflict<T>(commit: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await commit();
    } catch (error) {
      const isConflict = error instanceof CommandError && error.exitCode === ExitCode.outdated;
      if (!isConflict || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

function readTimeout({ options: { timeout }, session }: Invocation): number | undefined {
  if (timeout === undefined) return undefined;
  if (!session.options.wait) throw usageError("--timeout needs --wait");
  const ms = parseDuration(String(timeout));
  if (!ms || ms >= 2 ** 31) throw usageError(`invalid --timeout '${String(timeout)}': use a duration such as 30s`);
  return ms;
}

/** Commits on top of the revision that was checked, so that two drains cannot each rely on the other's server. */
async function commitChange(call: Invocation, names: readonly string[], change: Change): Promise<BackendServer[]> {
  const { session, options, line } = call;
  const state = await session.state();
  const proxies = readProxies(state, options);
  if (proxies.isIsolated && !session.options.force) throw new CommandError(ExitCode.noQuorum, NO_QUORUM_HINT);
  const before = [...new Set(names)].flatMap((name) => findServers(proxies, name, session.options.force));
  const controllable = haproxyResources(state.revision.configuration).map(({ id }) => id);
  const fixed = before.find(({ resource }) => !controllable.includes(resource));
  if (fixed)
    throw usageError(
      `${fixed.resource} takes its servers only from its file: set \`weight\` there (0 drains a server), and run \`crm file push\``,
    );
  const targets = before.map((server) => ({ ...server, override: change(server) }));
  const after = [...proxies.servers.filter((server) => !before.includes(server)), ...targets];
  let { configuration } = state.revision;
  for (const id of new Set(targets.map(({ resource }) => resource))) {
    const overrides = after.filter(({ resource }) => resource === id).map((s) => [serverName(s), s.override] as const);
    configuration = withServerStates(configuration, id, formatServerStates(new Map(overrides)));
  }
  const changes = new PendingChanges(session);
  changes.stage(state, configuration, line, true);
  await changes.commit();
  for (const server of before) reportChange(session, state, server, change(server));
  return targets;
}

function reportChange(session: Session, state: ClusterState, server: BackendServer, override: ServerOverride): void {
  const name = `${serverName(server)} of ${server.resource}`;
  const settings = [override.state ?? [], override.weight === undefined ? [] : `weight ${override.weight}`].flat();
  const isUnchanged = isDeepStrictEqual(server.override, override);
  const description = settings.length > 0 ? `set to ${settings.join(", ")}` : "as in haproxy.cfg";
  session.info(`${name} is ${isUnchanged ? "already" : "now"} ${description}`);
  if (isUnchanged && override.state === undefined && server.state !== "ready")
    session.warn(`${name} is in the state ${server.state}, which the cluster has not set: check haproxy.cfg`);
  const model = buildStatusModel(state, Date.now());
  const silent = findSilentNodes(server.resource, backendServers(model), state);
  if (silent.length > 0)
    session.warn(
      `the change may not take effect on ${silent.join(", ")}, where ${server.resource} reports no servers; use --wait`,
    );
  const suspension = describeSuspension(model.view, server.resource);
  if (suspension) session.warn(`the change may not take effect while ${server.resource} is not managed: ${suspension}`);
}

// `crm backend ... --wait`: waits until every instance has applied a change, and drained servers have no session.

/**
 * Prints each change of progress. Throws CommandError: exit code 124 on timeout, and 1 if maintenance has paused a monitor
 * of the proxy. The change stays in force.
 */
export async function waitForServers(
  session: Session,
  targets: readonly BackendServer[],
  timeoutMs: number | undefined,
): Promise<void> {
  let printed = "";
  const describeWork = (state: PolledState) => {
    const model = buildStatusModel(state, Date.now());
    for (const { resource } of targets) requireMonitored(resource, model);
    const servers = backendServers(model);
    const progress = mayRunResources(model)
      ? targets.flatMap((target) => remainingWork(target, servers, state) ?? []).join("; ")
      : NO_QUORUM_HINT;
    if (progress && progress !== printed) session.info(progress);
    printed = progress;
    return progress || describeActivity(state);
  };
  const state = await waitUntilQuiet(session, describeWork, timeoutMs);
  const servers = backendServers(buildStatusModel(state, Date.now()));
  for (const target of targets) {
    const name = `${serverName(target)} of ${target.resource}`;
    if (!isDeepStrictEqual(findServer(target, servers)?.override ?? {}, target.override))
      throw commandFailed(`${name} was changed by another command; see: crm backend list`);
    session.info(`${name}: ${target.override.state ? "no sessions remain" : "applied on all nodes"}`);
  }
}

/** Throws CommandError if a monitor of the proxy is paused. It is the monitor that applies a change and counts sessions. */
function requireMonitored(proxy: string, { view }: StatusModel): void {
  const nodes = unmonitoredNodes(view, proxy).join(", ");
  if (nodes)
    throw commandFailed(
      `the change was made, but ${proxy} is not monitored on ${nodes}, and cannot apply or confirm it there; ${describeSuspension(view, proxy)}`,
    );
}

function findServer(target: BackendServer, servers: readonly BackendServer[]): BackendServer | undefined {
  return servers.find((each) => each.resource === target.resource && serverName(each) === serverName(target));
}

function remainingWork(target: BackendServer, servers: readonly BackendServer[], state: ClusterState) {
  const { pendingOn = [], reports = [], sessions = 0 } = findServer(target, servers) ?? {};
  const pending = [...pendingOn, ...findSilentNodes(target.resource, servers, state)];
  if (pending.length > 0) return `${serverName(target)}: waiting for ${target.resource} on ${pending.join(", ")}`;
  if (sessions === 0) return undefined;
  const counts = reports.filter((report) => report.sessions).map((report) => `${report.node}: ${report.sessions}`);
  return `${serverName(target)}: ${sessions} ${sessions === 1 ? "session remains" : "sessions remain"} (${counts.join(", ")})`;
}

/** Returns the nodes on which the proxy runs without reporting its servers, as when its stats sockets are full. */
function findSilentNodes(proxy: string, servers: readonly BackendServer[], state: ClusterState): readonly string[] {
  const reports = servers.flatMap((each) => (each.resource === proxy ? each.reports : []));
  return findActiveNodes(proxy, state, Date.now()).filter((name) => !reports.some(({ node }) => node === name));
}
