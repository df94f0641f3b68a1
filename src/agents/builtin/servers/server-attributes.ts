/** The node attributes in which a proxy reports the servers of its backends, and the limit of its stop. */

import { stopLimitAttribute } from "../../../core/addresses/handover/stop-limit.js";
import {
  type BackendCounts,
  backendAttributes,
  checkIntervalAttribute,
} from "../../../core/cib/health/backend-attributes.js";
import type { DownReason } from "../../../core/cib/health/server-attributes.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellLine } from "../../../core/model/shell.js";
import type { AgentCall } from "../agent.js";
import type { Inspection } from "./server.js";

export interface ServerState {
  readonly backend: string;
  readonly server: string;
  readonly admin: "ready" | "drain" | "maint";
  /** `unresolved`: DNS has no address for it. */
  readonly health: "up" | "down" | "unchecked" | "unresolved";
  readonly weight: string;
  /** Only while `health` is `down`. */
  readonly reason?: DownReason;
}

/** How a server is counted. `backup` is a kind of up, and `disabled` a kind of down; see `BackendCounts`. */
export type ServerCategory = "up" | "backup" | "down" | "disabled";

/** The longest time between two checks of a server, by backend. */
export type CheckIntervals = ReadonlyMap<string, Millis>;

/** Returns the id of the resource, without the number of a clone instance. */
export function resourceOf({ instance }: AgentCall): string {
  return instance.replace(/:.*/, "");
}

/** Returns the `crm resource` command for the proxy. It has the name of the proxy's set-up, if there is one. */
export function resourceCommand(call: AgentCall, verb: "reload" | "restart"): string {
  return shellLine(["crm", "resource", verb, call.parameter("CRM_meta_name_in_command") || resourceOf(call)]);
}

/** Replaces the node attributes of a running proxy with the limit of its stop and the attributes of its backends. */
export function publishProxyAttributes(
  { call, kind, configuration }: Inspection,
  backends: Record<string, string> = {},
): void {
  call.publishAttributes({ ...backends, ...stopLimitAttribute(resourceOf(call), kind.stopLimitMs?.(configuration)) });
}

/** Returns the counts of a backend whose servers have these categories. */
export function countServers(id: string, categories: readonly ServerCategory[]): BackendCounts {
  const count = (category: ServerCategory) => categories.filter((each) => each === category).length;
  const up = count("up") + count("backup");
  return { id, up, down: categories.length - up, backup: count("backup"), disabled: count("disabled") };
}

/** Returns the counts and check intervals of the backends as attributes, which core/cib/health/backend-attributes.ts reads. */
export function countAttributes<T extends { readonly backend: string }>(
  resource: string,
  servers: readonly T[],
  categoryOf: (server: T) => ServerCategory,
  checkIntervals: CheckIntervals,
): Record<string, string> {
  const entries = [...Map.groupBy(servers, ({ backend }) => backend)].flatMap(([backend, all]) => {
    const id = `${resource}.${backend}`;
    return Object.entries({
      ...backendAttributes(countServers(id, all.map(categoryOf))),
      ...checkIntervalAttribute(id, checkIntervals.get(backend) ?? 0),
    });
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the attributes servers.*, which src/status/health/backends.ts reads. `sessions` is keyed by `BACKEND/SERVER`.
 */
export function stateAttributes(
  resource: string,
  servers: readonly ServerState[],
  sessions: ReadonlyMap<string, number> = new Map(),
): Record<string, string> {
  const describe = ({ backend, server, admin, health, weight }: ServerState) =>
    [server, admin, health, weight, sessions.get(`${backend}/${server}`) ?? []].flat().join();
  const entries = [...Map.groupBy(servers, ({ backend }) => backend)].map(([backend, all]) => {
    const reasons = all.flatMap(({ server, reason }) => (reason ? `${server}=${reason}` : []));
    return [`servers.${resource}.${backend}`, [backend, ...all.map(describe), ...reasons].join(" ")];
  });
  return Object.fromEntries(entries);
}
