/** Resolves the resources, backends and servers that a `crm backend` command names. */

import { formatAgent } from "../../../core/cib/configuration.js";
import { isServerName, reportingProxies } from "../../../core/cib/health/server-states.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { mayRunResources } from "../../../status/cluster/two-node.js";
import { type BackendServer, backendServers, serverName } from "../../../status/health/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { primitivesIn, requireResource } from "../../operations/object-names.js";
import type { Invocation } from "../command.js";

export const NO_REPORT_HINT = "it must be running and have a monitor";

export const NO_QUORUM_HINT =
  "this node has no quorum, so it cannot see the proxies that serve; use a node that has quorum";

export interface Proxies {
  readonly servers: readonly BackendServer[];
  /** The resources of which no instance reports a server. */
  readonly unreported: readonly ResourceId[];
  /** The local partition may not run resources, so the reports of the nodes that do are missing. */
  readonly isIsolated: boolean;
}

/**
 * Returns the servers of the resources that `--resource` selects. Throws CommandError if `backend` is not one of
 * theirs.
 */
export function readProxies(state: ClusterState, options: Invocation["options"], backend?: string): Proxies {
  const ids = selectResources(state, options.resource);
  const model = buildStatusModel(state, Date.now());
  const all = backendServers(model).filter(({ resource }) => ids.includes(resource));
  const unreported = ids.filter((id) => !all.some(({ resource, reports }) => resource === id && reports.length > 0));
  const servers = all.filter((server) => backend === undefined || server.backend === backend);
  if (backend !== undefined && servers.length === 0 && all.length > 0)
    throw noSuchObject(`unknown backend '${backend}'; the backends are: ${distinct(all.map((each) => each.backend))}`);
  return { servers, unreported, isIsolated: !mayRunResources(model) };
}

/** Returns the proxies that `--resource` selects. Throws CommandError if there is none. */
export function selectResources(state: ClusterState, name: unknown): readonly ResourceId[] {
  const { configuration } = state.revision;
  const id = name === undefined ? undefined : requireResource(state, String(name), "server");
  const primitives = primitivesIn(state, id);
  const proxies = reportingProxies(configuration).filter((proxy) => id === undefined || primitives.includes(proxy));
  if (proxies.length > 0) return proxies.map((proxy) => proxy.id);
  const agents = distinct(primitives.map(({ agent }) => formatAgent(agent)));
  const problem = id === undefined ? "the cluster has no such resource" : `${id} uses ${agents}`;
  throw noSuchObject(
    `only the servers of an ocf:quorate:haproxy resource can be controlled, and those of ocf:quorate:lvs listed, but ${problem}`,
  );
}

/**
 * Returns the server of that name in each resource that has one. With `force`, a resource that is not running is assumed
 * to have it. Throws CommandError, with the valid names, if there is none.
 */
export function findServers({ servers, unreported }: Proxies, name: string, force: boolean): readonly BackendServer[] {
  const [backend = "", server = ""] = name.split("/");
  const siblings = servers.filter((each) => each.backend === backend);
  const choices = distinct((siblings.length > 0 ? siblings : servers).map(serverName));
  const validNames = choices && `; the servers are: ${choices}`;
  if (!isServerName(name)) throw usageError(`${JSON.stringify(name)} is not of the form BACKEND/SERVER${validNames}`);
  const found = siblings.filter((each) => each.server === server);
  if (found.length > 0) return found;
  if (unreported.length === 0) throw noSuchObject(`unknown server '${name}'${validNames}`);
  const problem = `cannot check the name '${name}', because ${unreported.join(", ")} reports no servers`;
  if (!force) throw noSuchObject(`${problem}: ${NO_REPORT_HINT}; use --force to store it unchecked${validNames}`);
  const unknown = {
    state: "ready",
    health: "unknown",
    override: {},
    pendingOn: [],
    expectation: "all",
    isUnused: false,
    faultyOn: [],
    reports: [],
  } as const;
  return unreported.map((resource) => ({ resource, backend, server, ...unknown }));
}

function distinct(names: readonly string[]): string {
  return [...new Set(names)].join(", ");
}
