/** The state of proxy backends, as reported by resource agents. */

import { isUnusedBackend } from "../../core/cib/health/backend-attributes.js";
import type { Expectation } from "../../core/cib/health/backend-expectations.js";
import { type Backend, backendId, expectationOf, reportedBackends } from "../../core/cib/health/backend-states.js";
import type { BackendFault } from "../../core/cib/health/node-faults.js";
import { type ReportedServer, type ServerState, serversIn } from "../../core/cib/health/server-attributes.js";
import {
  haproxyResources,
  parseServerStates,
  reportingProxies,
  type ServerOverride,
  serverStatesOf,
} from "../../core/cib/health/server-states.js";
import { append } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import type { ProxyInstance } from "../../core/protocol/traffic.js";
import { instanceViews } from "../../core/resources/scheduler/current.js";
import { nodeAttributes } from "../cluster/nodes.js";
import type { StatusModel } from "../model.js";
import { faultsOfBackend } from "./faults.js";

export interface NodeBackend extends Backend {
  /** The worst fault of the backend or its servers on the node. */
  readonly fault: BackendFault["kind"] | undefined;
}

/** Returns the backends that proxy agents report on a node, or none if the node is offline. */
export function nodeBackends(name: NodeName, model: StatusModel): readonly NodeBackend[] {
  return reportedBackends(model.state.revision.configuration, onlineAttributes(name, model)).map((backend) => ({
    ...backend,
    fault: faultsOfBackend(model.view, backend).find(({ node }) => node === name)?.kind,
  }));
}

/** Returns what the count of servers does not tell, such as ` (expects one)`, or an empty string. */
export function backendRemark({ state, expectation, isUnused }: Backend): string {
  const remarks = [
    state === "backup-only" && "backup only",
    state === "disabled" && "disabled",
    expectation === "one" && "expects one",
    isUnused ? "no frontend uses it" : expectation === "optional" && "optional",
  ].filter(Boolean);
  return remarks.length > 0 ? ` (${remarks.join(", ")})` : "";
}

/** Returns the colour of a backend on all screens. */
export function backendTone({ fault, expectation, down, disabled }: NodeBackend): "good" | "warning" | "bad" {
  if (fault === "empty-backend") return "bad";
  return fault || (expectation === "all" && down > disabled) ? "warning" : "good";
}

function onlineAttributes(name: NodeName, model: StatusModel) {
  return model.view.nodes.find((node) => node.name === name)?.online ? nodeAttributes(name, model) : {};
}

/** A server as the proxy on one node sees it. */
type ServerReport = ReportedServer & { readonly node: NodeName };

/** A backend server, across all instances of its proxy. */
export interface BackendServer {
  readonly resource: ResourceId;
  /** The name in haproxy.cfg, such as `app`, or a virtual server of LVS, such as `192.0.2.10:80`. */
  readonly backend: string;
  readonly server: string;
  /** The state set with `crm backend`, or else the one that the instances report. */
  readonly state: ServerState;
  /** `partial`: down on some nodes. `missing`: not in haproxy.cfg. `unknown`: no instance reports any server. */
  readonly health: ServerReport["health"] | "partial" | "missing" | "unknown";
  /** Why it is down or out of service, if that is known. Nodes may have different reasons, which commas separate. */
  readonly reason?: string;
  /** Unknown while the server is drained, because a reload then sets it to 0. */
  readonly weight?: number;
  /** The sum over all nodes, if every one has counted them. */
  readonly sessions?: number;
  /** The overrides from `crm backend`. Empty if the server follows haproxy.cfg. */
  readonly override: ServerOverride;
  /** The nodes on which the override is not in force yet. */
  readonly pendingOn: readonly NodeName[];
  /** The expectation of the server's backend. */
  readonly expectation: Expectation;
  /** On every node that reports the server, no frontend sends clients to its backend. */
  readonly isUnused: boolean;
  /** The nodes on which it is down, although it is expected to be up. */
  readonly faultyOn: readonly NodeName[];
  readonly reports: readonly ServerReport[];
}

/** Returns the servers of all HAProxy and LVS resources, including those that have an override but no longer exist. */
export function backendServers(model: StatusModel): BackendServer[] {
  const { configuration } = model.state.revision;
  return reportingProxies(configuration).flatMap((resource) => {
    const overrides = parseServerStates(serverStatesOf(resource, configuration));
    const reports = serverReports(resource.id, model);
    return [...new Set([...reports.keys(), ...overrides.keys()])].map((name) => {
      const [backend = "", server = ""] = name.split("/");
      const summary = summarize(reports.get(name) ?? [], overrides.get(name) ?? {});
      const health = reports.size === 0 ? "unknown" : summary.health;
      const id = backendId({ resource: resource.id, backend });
      const isUnused =
        reports.get(name)?.every(({ node }) => isUnusedBackend(onlineAttributes(node, model), id)) ?? false;
      const expectation = expectationOf(configuration, resource.id, backend, isUnused);
      const faultyOn = faultsOfBackend(model.view, { resource: resource.id, backend })
        .filter((fault) => fault.kind === "server-down" && fault.server === server)
        .map(({ node }) => node);
      return { resource: resource.id, backend, server, ...summary, health, expectation, isUnused, faultyOn };
    });
  });
}

/** Returns `BACKEND/SERVER`, as HAProxy and `crm backend` write it. */
export function serverName({ backend, server }: Pick<BackendServer, "backend" | "server">): string {
  return `${backend}/${server}`;
}

/** Returns the state, and the nodes that have not applied it yet. */
export function describeServerState({ state, pendingOn }: BackendServer): string {
  return pendingOn.length > 0 ? `${state} (pending on ${pendingOn.join(" ")})` : state;
}

function summarize(reports: readonly ServerReport[], override: ServerOverride) {
  const weight = override.weight ?? (override.state === "drain" ? undefined : reports[0]?.weight);
  const isCounted = reports.length > 0 && reports.every(({ sessions }) => sessions !== undefined);
  const reason = explainServer(reports, override);
  return {
    state: override.state ?? reports.find(({ state }) => state !== "ready")?.state ?? "ready",
    health: combinedHealth(reports),
    ...(reason && { reason }),
    ...(weight === undefined ? {} : { weight }),
    ...(isCounted ? { sessions: reports.reduce((sum, { sessions = 0 }) => sum + sessions, 0) } : {}),
    override,
    pendingOn: reports.filter((report) => !isInForce(override, report)).map(({ node }) => node),
    reports,
  };
}

function explainServer(reports: readonly ServerReport[], override: ServerOverride): string {
  const failures = new Set(reports.flatMap(({ reason }) => reason ?? []));
  if (failures.size > 0) return [...failures].join(", ");
  if (override.state) return "set with crm backend";
  return reports.some(({ state }) => state !== "ready") ? "set in the proxy itself" : "";
}

function combinedHealth(reports: readonly ServerReport[]): BackendServer["health"] {
  const downCount = reports.filter(({ health }) => health === "down").length;
  return downCount > 0 && downCount < reports.length ? "partial" : (reports[0]?.health ?? "missing");
}

/**
 * Returns whether the proxy's report shows that it has applied the override. The agent counts sessions exactly while it
 * holds a server out of service. The weight has no effect until then.
 */
function isInForce({ state, weight }: ServerOverride, report: ServerReport): boolean {
  if (state !== undefined) return report.state === state && report.sessions !== undefined;
  return report.sessions === undefined && (weight ?? report.weight) === report.weight;
}

/** Returns the reports of all online nodes, by `BACKEND/SERVER`. */
function serverReports(resource: ResourceId, model: StatusModel): Map<string, ServerReport[]> {
  const reports = new Map<string, ServerReport[]>();
  for (const { name: node } of model.view.nodes)
    for (const { proxy, backend, server, report } of serversIn(onlineAttributes(node, model)))
      if (proxy === resource) append(reports, `${backend}/${server}`, { node, ...report });
  return reports;
}

/** Returns the HAProxy instances that can report their traffic. */
export function runningProxies({ state, view }: StatusModel): ProxyInstance[] {
  const proxies = haproxyResources(state.revision.configuration).map(({ id }) => id);
  return view.resources
    .flatMap(instanceViews)
    .filter(({ historyId }) => proxies.includes(primitiveId(historyId)))
    .flatMap(({ historyId: resource, on }) =>
      on.flatMap(({ node, failed, unclean }) => (failed || unclean ? [] : { resource, node })),
    );
}
