/** The node attributes in which a proxy reports the servers of its backends. */

import { checkIntervalAttribute } from "../../../core/cib/health/backend-attributes.js";
import { groupBy } from "../../../core/model/collections.js";
import type { Millis } from "../../../core/model/duration.js";
import type { AgentCall } from "../agent.js";

export interface ServerState {
  readonly backend: string;
  readonly server: string;
  readonly admin: "ready" | "drain" | "maint";
  readonly health: "up" | "down" | "unchecked";
  readonly weight: string;
}

/** The longest time between two checks of a server, by backend. */
export type CheckIntervals = ReadonlyMap<string, Millis>;

/** The id of the resource, without the number of a clone instance. */
export function resourceOf({ instance }: AgentCall): string {
  return instance.replace(/:.*/, "");
}

/** The attributes servers-up.*, servers-down.* and servers-interval.*, which core/cib/health/backend-attributes.ts reads. */
export function countAttributes<T extends { readonly backend: string }>(
  resource: string,
  servers: readonly T[],
  isUp: (server: T) => boolean,
  checkIntervals: CheckIntervals,
): Record<string, string> {
  const entries = [...groupBy(servers, ({ backend }) => backend)].flatMap(([backend, all]) => {
    const up = all.filter(isUp).length;
    return [
      [`servers-up.${resource}.${backend}`, String(up)],
      [`servers-down.${resource}.${backend}`, String(all.length - up)],
      ...Object.entries(checkIntervalAttribute(`${resource}.${backend}`, checkIntervals.get(backend) ?? 0)),
    ];
  });
  return Object.fromEntries(entries);
}

/** The attributes servers.*, which src/status/health/backends.ts reads. `sessions` is keyed by `BACKEND/SERVER`. */
export function stateAttributes(
  resource: string,
  servers: readonly ServerState[],
  sessions: ReadonlyMap<string, number> = new Map(),
): Record<string, string> {
  const describe = ({ backend, server, admin, health, weight }: ServerState) =>
    [server, admin, health, weight, sessions.get(`${backend}/${server}`) ?? []].flat().join();
  const entries = [...groupBy(servers, ({ backend }) => backend)].map(([backend, all]) => {
    return [`servers.${resource}.${backend}`, [backend, ...all.map(describe)].join(" ")];
  });
  return Object.fromEntries(entries);
}
